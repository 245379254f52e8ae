import { CzmqError } from '../common/errors.ts'
import { warnOncePerMessage } from '../common/warnings.ts'
import { C } from '../raw/index.ts'

/** The callback of `bind`, `unbind` and `send`. It receives an error if the call failed. */
export type Callback = (error?: Error) => void

/**
 * Replaces the message of a libzmq error with the bare `zmq_strerror` text, which programs written for
 * version 5 compare against. The stack keeps the detailed message.
 */
export function useBareMessage(error: unknown): Error {
  if (error instanceof CzmqError && error.syscall !== undefined && error.errno !== undefined) {
    // Read the stack before the message changes, because V8 formats the stack when it is first read
    void error.stack
    error.message = C.zmq_strerror(error.errno) ?? error.message
  }
  return error as Error
}

/** Whether an error has this code. */
export function hasCode(error: unknown, code: CzmqError['code']): boolean {
  return error instanceof CzmqError && error.code === code
}

/**
 * Downgrades an unhandled `EHOSTUNREACH` to a warning, so that a client that disconnects cannot crash a
 * server. Returns false for any other error.
 */
export function warnIfPeerHasLeft(error: unknown): boolean {
  if (!hasCode(error, 'EHOSTUNREACH')) return false
  warnOncePerMessage(
    'CZMQ_UNREACHABLE',
    "A message was discarded because its peer is not connected (EHOSTUNREACH). To handle this, pass a callback to send, or listen for 'error'.",
  )
  return true
}
