import { type Configuration, diff } from '../config/configuration.ts'
import { joined } from '../config/tree.ts'
import { InvalidDriver, InvalidTemplate } from '../target/errors.ts'
import type { Connection } from './connection.ts'
import { type CommandOptions, checkNumber } from './options.ts'
import type { Reply } from './reply.ts'

export interface ConfigureOptions extends CommandOptions {
  /**
   * What to do if a line is refused. `'stop'`, the default, sends no further line. `'continue'` sends the others, and the
   * line's reply has `ok: false`. `'discard'` is like `'stop'`, but requires a device with a candidate configuration. Both
   * discard the candidate.
   */
  onError?: 'stop' | 'continue' | 'discard'
  /** The device rolls the lines back after this many minutes, unless `configure([])` confirms them. */
  confirm?: number
  /** Also keep the configuration for the next start. */
  save?: boolean
}

const ON_ERROR: readonly unknown[] = ['stop', 'continue', 'discard', undefined]
const CONTROL = /\p{Cc}/u

/** Sends lines in the mode `config`, and returns to the mode before it. */
export async function configure(
  connection: Connection,
  lines: readonly string[],
  options: ConfigureOptions,
): Promise<Reply[]> {
  const { commit, discard, pending, save, confirm, refusals = [] } = configurationOf(connection)
  const replies: Reply[] = []
  const send = async (line: string, isOptional = false): Promise<void> => {
    const said = await connection.run(line, options)
    const isRefused = said.text
      .split('\n')
      .some((each) => refusals.some((pattern) => each.search(pattern) >= 0))
    const reply = isRefused ? connection.refused(said) : said
    if (!reply.ok && !isOptional) throw connection.refusal(reply, replies)
    replies.push(reply)
  }
  await inMode(connection, 'config', async (before) => {
    // What is in the candidate of a caller who is in this mode already is his own
    if (pending !== undefined && before !== 'config') await checkPending(connection, pending)
    try {
      for (const line of lines) {
        // The text may have an "end" or an "exit" too many
        if (connection.mode !== 'other') await connection.enter('config')
        await send(line, options.onError === 'continue')
      }
      const last = options.confirm === undefined ? commit : confirm?.replace('%m', String(options.confirm))
      if (last !== undefined) await send(last)
    } catch (error) {
      if (discard !== undefined && connection.mode === 'config')
        await connection.run(discard, {}).catch(() => {})
      throw error
    }
  })
  if (options.save && save !== undefined) await inMode(connection, connection.start, () => send(save))
  return replies
}

/** Otherwise changes of others would be committed or dropped with ours. */
async function checkPending(connection: Connection, pending: string): Promise<void> {
  const reply = await connection.run(pending, {})
  if (reply.ok && reply.text.trim() === '') return
  const error = connection.refusal(reply)
  error.message = `${connection.name} has uncommitted changes, so no line was sent. Commit or discard them first`
  throw error
}

/** The lines that lead from the configuration that runs to the wanted one. */
export async function difference(connection: Connection, wanted: string): Promise<string[]> {
  const configuration = configurationOf(connection)
  const running = await inMode(connection, connection.start, () => connection.run(configuration.show, {}))
  if (!running.ok) throw connection.refusal(running)
  return diff(running.text, wanted, configuration)
}

/**
 * The lines to send. Nothing has been sent yet.
 *
 * @throws InvalidTemplate for a line that the device would not take as it is
 * @throws InvalidDriver for an option that the device has no command for
 */
export function checkLines(
  connection: Connection,
  text: string | readonly string[],
  options: ConfigureOptions,
): string[] {
  const configuration = configurationOf(connection)
  const { onError, confirm, save } = options
  if (!ON_ERROR.includes(onError))
    throw new TypeError(`onError is ${String(onError)}, not 'stop', 'continue' or 'discard'`)
  if (confirm !== undefined) checkNumber('confirm', confirm)
  const missing = [
    confirm !== undefined && configuration.confirm === undefined && 'confirm',
    onError === 'discard' && configuration.discard === undefined && 'discard',
    save && configuration.save === undefined && configuration.commit === undefined && 'save',
  ].find(Boolean)
  if (missing)
    throw new InvalidDriver(
      `The driver of ${connection.name} has no command to ${missing} a configuration, so no line was sent. Leave the option out`,
    )
  const lines = typeof text === 'string' ? text.split(/\r\n?|\n/) : text
  const { comment = '!', grammar = {} } = configuration
  return joined(lines.map(checkedLine), grammar === 'set' ? {} : grammar)
    .filter(([first = '']) => first.trim() !== '' && !first.trim().startsWith(comment))
    .map((each) => each.join('\r'))
}

function checkedLine(line: unknown, index: number): string {
  if (typeof line !== 'string') throw new TypeError(`Line ${index + 1} is ${typeof line}, not a string`)
  // Devices take a tab for a request to complete the word, and "?" for a request for help
  const text = line.replaceAll('\t', ' ')
  const found = CONTROL.test(text)
    ? 'a line break or another control character'
    : text.includes('?') && 'a "?"'
  if (found)
    throw new InvalidTemplate(
      `Line ${index + 1} has ${found}, which the device would not take as text. Nothing was sent`,
    )
  return text
}

function configurationOf({ name, configuration }: Connection): Configuration {
  if (configuration !== null) return configuration
  throw new InvalidDriver(
    `The driver of ${name} does not say how the device is configured. Name another one in the URL, such as /frr, or add the field configuration`,
  )
}

/** Works in a mode, and returns to the one before it, also after a failure. */
async function inMode<T>(
  connection: Connection,
  mode: string | null,
  work: (before: string | null) => Promise<T>,
): Promise<T> {
  await connection.open()
  const before = connection.mode
  if (mode !== null) await connection.enter(mode)
  try {
    const result = await work(before)
    if (before !== null) await connection.enter(before)
    return result
  } catch (error) {
    // The first failure counts. If the session is lost, the next one begins in the driver's first mode
    if (before !== null && connection.mode !== null) await connection.enter(before).catch(() => {})
    throw error
  }
}
