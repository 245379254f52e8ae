// Classifies the errors of JetStream requests. The codes are those of nats-server 2.9 to 2.15
// (jetstream_errors_generated.go). An error that is not listed as temporary is final, and fails the call.

export const ERROR_CODES = {
  clusterUnavailable: 10008,
  consumerNotFound: 10014,
  messageNotFound: 10037,
  streamNotFound: 10059,
  wrongLastSequence: 10071,
  maxBytesRequired: 10113,
} as const

/**
 * The statuses of temporary errors:
 * - 429: the stream's input queue is full.
 * - 503: the cluster has no leader, JetStream is starting or stopping, the stream is full, or the
 *   server is out of storage.
 */
const TEMPORARY_STATUSES = new Set([429, 503])

/** The temporary errors that have the status 400 or 500. */
const TEMPORARY_CODES = new Set([
  // Too few servers are running to place a stream
  10005,
  // This server does not hold the stream, or is not its leader
  10007, 10009,
  // The stream or consumer is offline
  10118, 10119, 10194, 10195,
  // Another write to the same subject is still being replicated. Unlike 10071 (wrong last sequence), this
  // code does not mean that the other write has succeeded
  10164,
])

/** Matches the only 503 error that is permanent, so that retrying cannot help. */
const TOO_LARGE = /^message too? large/

/** A JetStream error response. It has the same fields as the error of the NATS client. */
export class ServerError extends Error {
  override name = 'JetStreamApiError'
  readonly code: number | undefined
  readonly status: number

  constructor({ code, err_code, description }: { code: number; err_code?: number; description: string }) {
    super(description)
    this.code = err_code
    this.status = code
  }
}

/** The error for a request that failed, but may succeed if it is retried. The message gives the reason. */
export class Unavailable extends Error {}

/** No server listens to the request's subject: the stream has no leader, or does not exist. */
export class NoResponders extends Unavailable {
  constructor() {
    super('no server is serving its streams')
  }
}

export const NO_RESPONSE = 'NATS does not respond'
export const STREAM_FULL = 'NATS reports "maximum bytes exceeded"'

/** The error for a request that failed because the connection was lost. The retry needs no delay. */
export const CONNECTION_CHANGED: Error = new Unavailable(NO_RESPONSE)
/** The error for a request that was cancelled before it was sent. */
export const NOT_SENT: Error = new Error('The request was cancelled before it was sent')

export function getErrorCode(error: unknown): unknown {
  return (error as { code?: unknown }).code
}

export function isNotFound(error: unknown): boolean {
  const code = getErrorCode(error)
  return code === ERROR_CODES.streamNotFound || code === ERROR_CODES.consumerNotFound
}

/** Returns whether the NATS user lacks the permission for a request. */
export function isForbidden(error: unknown): boolean {
  return error instanceof Error && error.name === 'PermissionViolationError'
}

/** Returns the reason for a temporary error, or null if the error is final. */
export function describeTemporary(error: unknown): string | null {
  if (!(error instanceof Error)) return null
  const { name, message, cause, status = 0, code = 0 } = error as Error & { status?: number; code?: number }
  if (error instanceof Unavailable) return message
  if (name === 'TimeoutError') return NO_RESPONSE
  if (name === 'NoResponders') return new NoResponders().message
  // The NATS client rejects a pending `flush()` with this error when it reconnects
  if (name === 'RequestError' && message === 'connection disconnected') return NO_RESPONSE
  if (TEMPORARY_STATUSES.has(status) || TEMPORARY_CODES.has(code))
    return TOO_LARGE.test(message) ? null : `NATS reports "${message}"`
  return describeTemporary(cause)
}
