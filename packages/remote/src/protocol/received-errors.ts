// Errors that peers have sent: what is known about them apart from their properties, and how calls rethrow them.

import { Busy, Moved, RemoteError, type RemoteErrorOptions } from '../common/errors.ts'
import { assignFields } from './error-fields.ts'

/** The errors that peers have sent. */
const receivedErrors = new WeakSet<Error>()
/** The received errors that a peer's method got from a remote call of its own. */
const nestedErrors = new WeakSet<Error>()
/** The received errors whose `type` arrived as `class`. They are forwarded in the same form. */
const unnamedErrors = new WeakSet<Error>()
/** The generic error for each received error of a registered class. */
const genericErrors = new WeakMap<Error, RemoteError>()

/** Records that an error was received from a peer, and in which form. */
export function markAsReceived(error: RemoteError, form: { isNested: boolean; isUnnamed: boolean }): void {
  receivedErrors.add(error)
  if (form.isNested) nestedErrors.add(error)
  if (form.isUnnamed) unnamedErrors.add(error)
}

/** Records that an error of a registered class was received, and is thrown instead of `genericError`. */
export function markAsRegistered(error: Error, genericError: RemoteError): void {
  receivedErrors.add(error)
  genericErrors.set(error, genericError)
}

/** Whether this error was received from a peer, or marked by {@link markAsNested}. */
export function isReceived(error: unknown): boolean {
  return receivedErrors.has(error as Error)
}

/** Whether an error's `type` arrived as `class`, because the thrown error's class does not set `name`. */
export function isUnnamed(error: RemoteError): boolean {
  return unnamedErrors.has(error)
}

/** For a received error of a registered class, returns the error that it would be without the registration. */
export function genericErrorOf(error: unknown): RemoteError | undefined {
  return genericErrors.get(error as Error)
}

/**
 * Whether an error shows that the call was not executed. `Busy` and `Moved` show that, unless the method did
 * run and got the error from a remote call of its own.
 */
export function isRefusal(error: unknown): boolean {
  return (error instanceof Busy || error instanceof Moved) && !nestedErrors.has(error)
}

/**
 * Marks an error as raised by a nested call, which is a remote call that a method makes. If the method throws
 * this error, it is sent with `inner: true`. The method's caller then knows that its own call was executed.
 */
export function markAsNested<Failure extends RemoteError>(error: Failure): Failure {
  receivedErrors.add(error)
  return error
}

/** Appends the remote stack to the local one. */
export function appendRemoteStack(error: RemoteError): RemoteError {
  if (error.remoteStack !== undefined)
    error.stack = `${error.stack}\n  thrown remotely:\n${error.remoteStack}`
  return error
}

/**
 * Replaces an error's stack with one that shows where the remote call was made, and rejects with the error.
 * Errors that are not from remote calls keep their stacks.
 *
 * Capturing a stack at the start of every call would cost microseconds. So the stack is captured only on
 * failure, from V8's async stack trace. For that to work, resolve the call's promise with the promise that
 * this function returns. V8 follows the link between the two promises to the functions that await the call.
 * The link exists only after two microtasks, so this function waits that long.
 */
export async function rejectWithCallerStack(error: unknown): Promise<never> {
  if (!(error instanceof RemoteError || receivedErrors.has(error as Error))) throw error
  // Wait until the caller's promise has been resolved with this one
  for (const turn of [Promise.resolve(), Promise.resolve()]) await turn
  Error.captureStackTrace(error as Error, rejectWithCallerStack)
  throw error instanceof RemoteError ? appendRemoteStack(error) : error
}

/** Copies an error. Use it when one error fails several calls, so that each call can get its own stack. */
export function copyError<Failure extends RemoteError>(error: Failure): Failure {
  const Class = error.constructor as new (message: string, options: RemoteErrorOptions) => Failure
  const copy = new Class(error.message, error)
  // An error of a registered class need not be a RemoteError
  if (copy instanceof RemoteError) assignFields(copy, copy.fields, false)
  if (receivedErrors.has(error)) receivedErrors.add(copy)
  if (nestedErrors.has(error)) nestedErrors.add(copy)
  if (unnamedErrors.has(error)) unnamedErrors.add(copy)
  return copy
}
