import { Reply } from '../device/reply.ts'
import type { Outcome } from '../inventory/run.ts'
import { DeviceError } from '../target/errors.ts'

type Row = Readonly<Record<string, unknown>>

/** The result of one device, ready for printing. */
export interface Result {
  readonly device: string
  readonly text: string
  /** What a command without a terminal has written to stderr. */
  readonly stderr?: string
  /** The rows parsed by a template, or null if none were requested. */
  readonly rows: readonly Row[] | null
  /** Why the device failed, or null. */
  readonly failure: string | null
  /** The complete result, for `--json`. */
  readonly json: Row
}

/** The options for parsing replies. `rows` picks a template by device and command; `template` names one. */
export interface ParsingFlags {
  rows?: true
  template?: string
}

export function toReplyResult({ device, value, error }: Outcome<Reply>, parsing: ParsingFlags): Result {
  if (error) return toFailedResult(device, error)
  const { text, ok, status, duration } = value
  const about = { device, ok, status, duration: Math.round(duration) }
  const reason = status === null ? 'The device refused the command' : `The exit status is ${status}`
  if (!ok) {
    const hidden = Reply.hidden(value).text
    return { device, text: hidden, rows: null, failure: reason, json: { ...about, text: hidden } }
  }
  if (!(parsing.rows || parsing.template))
    return { device, text, rows: null, failure: null, json: { ...about, text } }
  try {
    const rows = value.rows<Row>(parsing.template)
    return { device, text, rows, failure: null, json: { ...about, rows } }
  } catch (cause) {
    if (!(cause instanceof DeviceError)) throw cause
    return { ...toFailedResult(device, cause), text, json: { ...toFailedResult(device, cause).json, text } }
  }
}

/** Replaces advice about API options in error messages with the equivalent command-line options. */
const CLI_ADVICE: readonly (readonly [field: string, options: string])[] = [
  [
    'Set password.',
    'Use --ask-password or --password-env; for a jump host, write its password in the field jump of an inventory.',
  ],
  ['Set secrets.enable.', 'Use --ask-enable or --enable-env.'],
  ["entries, set onError to 'continue'", 'entries, use --on-error continue'],
]

/** Builds the result for a device that failed. */
export function toFailedResult(device: string, error: DeviceError): Result {
  const { name, delivered, screen } = error
  const message = CLI_ADVICE.reduce((text, [field, options]) => text.replace(field, options), error.message)
  // The last line on the screen shows what the device is waiting for
  const last = name === 'Timeout' ? screen.trimEnd().split('\n').at(-1) : ''
  const json = { device, ok: false, error: name, message, delivered, screen }
  return {
    device,
    text: '',
    rows: null,
    failure: last ? `${message}, after ${JSON.stringify(last)}` : message,
    json,
  }
}
