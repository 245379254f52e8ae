import { types } from 'node:util'
import type { Metadata } from '../../certificates/metadata.ts'
import { text } from '../../common/arguments.ts'
import { invalidType, invalidValue } from '../../common/errors.ts'
import { checkOptionNames } from '../../common/options.ts'
import {
  FAILED_VERDICT,
  findMetadataProblem,
  REJECTED_VERDICT,
  TRY_LATER_VERDICT,
  type Verdict,
  type ZapStatus,
} from '../../zap/reply.ts'

/** The decision that a handler returns. */
export interface Ruling {
  /**
   * 200 accepts the client, 300 refuses it temporarily, 400 rejects it, and 500 rejects it as an internal
   * error. A rejected client does not retry.
   */
  readonly status: ZapStatus
  /** The `'User-Id'` of the client's messages. Default: the `userId` of the request. */
  readonly userId?: string | undefined
  /**
   * Metadata for the client's messages. It is added to the metadata of the client's certificate, and
   * overrides entries with the same name. A name that neither of them sets can have any value that the client
   * claims. So set every name that the application trusts, to `''` if necessary.
   */
  readonly metadata?: Readonly<Record<string, string>> | undefined
  /** A human-readable status text, at most 255 bytes. */
  readonly text?: string | undefined
}

const DEFAULT_STATUS_TEXTS = {
  200: 'OK',
  300: TRY_LATER_VERDICT.text,
  400: REJECTED_VERDICT.text,
  500: FAILED_VERDICT.text,
} as const
const MAX_TEXT_BYTES = 255
const MAX_USER_ID_BYTES = 65_535

/**
 * Validates a handler's ruling, and converts it to a verdict for the agent. If the ruling omits the user id
 * or metadata, those of the verdict `before` are kept.
 *
 * @throws TypeError If the ruling is invalid. The client is then temporarily refused.
 */
export function toVerdict(ruling: unknown, before: Verdict): Verdict {
  if (typeof ruling !== 'object' || ruling === null)
    throw invalidType('decision', 'an object with a status', ruling)
  checkOptionNames('decision', ruling, ['status', 'userId', 'metadata', 'text'])
  const { status, userId = before.userId, metadata, text: statusText } = ruling as Partial<Ruling>
  if (status !== 200 && status !== 300 && status !== 400 && status !== 500)
    throw invalidValue('decision.status', 'must be 200, 300, 400 or 500')
  return {
    status,
    text: checkByteLength('decision.text', statusText ?? DEFAULT_STATUS_TEXTS[status], MAX_TEXT_BYTES),
    userId: checkByteLength('decision.userId', userId, MAX_USER_ID_BYTES),
    metadata: metadata === undefined ? before.metadata : mergeMetadata(metadata, before.metadata),
  }
}

function checkByteLength(name: string, value: unknown, maxBytes: number): string {
  const checked = text(name, value)
  if (Buffer.byteLength(checked) > maxBytes) throw invalidValue(name, `must have at most ${maxBytes} bytes`)
  return checked
}

/**
 * Merges a handler's metadata into the known metadata. Known names are never removed, because the client
 * could then supply its own values for them.
 */
function mergeMetadata(value: unknown, known: Metadata): Metadata {
  if (typeof value !== 'object' || value === null) throw invalidType('decision.metadata', 'an object', value)
  const entries = types.isMap(value) ? [...value] : Object.entries(value)
  const metadata = new Map([...known, ...(entries as [string, string][])])
  const problem = findMetadataProblem(metadata)
  if (problem !== null) throw invalidValue('decision.metadata', problem)
  return metadata
}
