import type { Metadata } from '../certificates/metadata.ts'
import { ZAP_VERSION } from './request.ts'

/**
 * The decision on a request: accepted, temporarily refused, rejected, or an internal error of the
 * authenticator.
 */
export type ZapStatus = 200 | 300 | 400 | 500

/** The decision on a client. */
export interface Verdict {
  readonly status: ZapStatus
  /** The status text, for people to read. */
  readonly text: string
  /** The client's identity, which the messages of its connection report as `'User-Id'`. */
  readonly userId: string
  /** Further properties that the messages of its connection report. */
  readonly metadata: Metadata
}

const NO_METADATA: Metadata = new Map()

/** The verdicts that do not accept the client. */
export const REJECTED_VERDICT: Verdict = { status: 400, text: 'NO ACCESS', userId: '', metadata: NO_METADATA }
export const TRY_LATER_VERDICT: Verdict = {
  status: 300,
  text: 'TRY LATER',
  userId: '',
  metadata: NO_METADATA,
}
export const FAILED_VERDICT: Verdict = {
  status: 500,
  text: 'INTERNAL ERROR',
  userId: '',
  metadata: NO_METADATA,
}

/** Returns the verdict that accepts a client. */
export function acceptedVerdict(userId: string, metadata: Metadata = NO_METADATA): Verdict {
  return { status: 200, text: 'OK', userId, metadata }
}

/** A valid metadata name, as in certificates. Its length is sent in one byte. */
const METADATA_NAME_PATTERN = /^[A-Za-z0-9$\-_@.&+/]{1,255}$/
/**
 * The maximum size of a connection's metadata in bytes. It is limited because every received message keeps
 * the metadata alive.
 */
const MAX_METADATA_BYTES = 65_535

/**
 * Returns the frames of a reply, without the envelope. The user id and metadata are sent only with status
 * 200.
 */
export function encodeReply(requestId: Uint8Array, verdict: Verdict): (Uint8Array | string)[] {
  const { status, text, userId, metadata } = verdict
  const isAccepted = status === 200
  return [
    ZAP_VERSION,
    requestId,
    String(status),
    text,
    isAccepted ? userId : '',
    isAccepted ? encodeMetadata(metadata) : '',
  ]
}

/** Returns the reason why metadata is invalid; null if it can be encoded. */
export function findMetadataProblem(metadata: Metadata): string | null {
  const entries = [...metadata]
  if (entries.some(([name]) => typeof name !== 'string' || !METADATA_NAME_PATTERN.test(name)))
    return 'must have names of 1 to 255 ASCII letters, digits and $-_@.&+/'
  if (entries.some(([, value]) => typeof value !== 'string' || value.includes('\0')))
    return 'must have values that are strings without NUL'
  const size = entries.reduce((sum, [name, value]) => sum + name.length + Buffer.byteLength(value) + 5, 0)
  return size > MAX_METADATA_BYTES ? `must have at most ${MAX_METADATA_BYTES} bytes` : null
}

/**
 * Encodes metadata. Each entry consists of a 1-byte name length, the name, a 4-byte value length and the
 * value.
 */
function encodeMetadata(metadata: Metadata): Buffer {
  return Buffer.concat([...metadata].flatMap(([name, value]) => encodeEntry(name, value)))
}

function encodeEntry(name: string, value: string): Buffer[] {
  const content = Buffer.from(value)
  const size = Buffer.alloc(4)
  size.writeUInt32BE(content.length)
  return [Buffer.from([name.length]), Buffer.from(name, 'latin1'), size, content]
}
