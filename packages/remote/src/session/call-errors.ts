// The errors of outgoing calls that fail without a reply.

import {
  ConnectionLost,
  type RemoteError,
  ServiceNotAvailable,
  SessionExpired,
  Timeout,
} from '../common/errors.ts'
import type { PendingCall } from './pending-call.ts'

/** Continues the message of a timeout that a call has inherited from a method which has already returned. */
const BACKGROUND_HINT =
  ', the deadline of the method that began this call. To let it outlast that method, use call(proxy, { detached: true })'

/** Returns the error for a call that has timed out. `cause` is the reason why there is no connection. */
export function createTimeoutError(
  { isSent, timeout, waited, limitedBy }: PendingCall,
  cause: Error | undefined,
): RemoteError {
  const hint = limitedBy?.isOver && !limitedBy.abortReason ? BACKGROUND_HINT : ''
  const text = `within ${Math.round(waited + timeout)} ms${hint}`
  return isSent
    ? new Timeout(`There was no reply ${text}`)
    : createUnavailableError(`No service responds ${text}`, cause)
}

/** Returns the error for a call that has timed out while it waited behind a large message. */
export function createHeldBackError({ timeout, waited }: PendingCall): Timeout {
  return new Timeout(
    `There was no reply within ${Math.round(waited + timeout)} ms, because the call waited behind a large call. Await that call first, or raise the timeout`,
  )
}

/** Returns the error for a sent call whose connection was lost. */
export function createInFlightError(): RemoteError {
  return new ConnectionLost('The connection was lost while the call was in flight')
}

/** Returns the error for a sent call whose session was lost. */
export function createRestartError(): RemoteError {
  return new ConnectionLost('The service was restarted, or the session expired, while the call was in flight')
}

/** Returns the error for a call that was not sent because its connection was closed. */
export function createClosedError(): RemoteError {
  return new ServiceNotAvailable('The connection was closed')
}

/** Returns the error for an unsent call, with the reason why there is no connection. */
export function createUnavailableError(text: string, cause: Error | undefined): ServiceNotAvailable {
  return cause
    ? new ServiceNotAvailable(`${text}: ${cause.message}`, { cause })
    : new ServiceNotAvailable(text)
}

/** Returns the error for a call whose session state the service has lost. */
export function createSessionExpiredError(): SessionExpired {
  return new SessionExpired(
    'The session has ended, and its state in the service is lost; the next call starts a new session. Restore that state, as by logging in again, and repeat the call',
  )
}
