import { CzmqError } from '../common/errors.ts'
import { C } from '../raw/index.ts'

/** What `bind`, `unbind` and `send` call when they have finished; without an error if they succeeded. */
export type Callback = (error?: Error) => void

/** Gives an error of libzmq its bare text, which programs for version 5 compare. The stack keeps the details. */
export function withBareText(error: unknown): Error {
  if (error instanceof CzmqError && error.syscall !== undefined && error.errno !== undefined) {
    // V8 formats the stack when it is first read
    void error.stack
    error.message = C.zmq_strerror(error.errno) ?? error.message
  }
  return error as Error
}

/** Whether an error has this code. */
export function hasCode(error: unknown, code: CzmqError['code']): boolean {
  return error instanceof CzmqError && error.code === code
}
