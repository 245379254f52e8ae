import { inspect } from 'node:util'
import { SerializationError } from '../message/encode.ts'
import type { ErrorBody } from '../message/message.ts'
import { fieldsOf, isError } from './error-fields.ts'

const RUNTIME_FRAME =
  /[/\\](?:engine[/\\](?:src|dist)|@czmq[/\\]engine[/\\]dist)[/\\](?:runtime|message)[/\\]|^\s+at .*\(node:vm:|^\s+at node:vm:/

const INTERRUPTED = 'ERR_SCRIPT_EXECUTION_INTERRUPTED'

/** Creates the error for a task that was interrupted while awaiting a promise. */
export function interruption(): Error {
  return Object.assign(new Error('The task was interrupted'), { code: INTERRUPTED })
}

const MOST_CAUSES = 5
/** The limits on the depth and number of nested errors that are sent. */
const [DEEPEST_INNER, MOST_INNER] = [3, 20]

/** Serialises any thrown value. */
export function errorBody(error: unknown): ErrorBody {
  if (isInterrupt(error))
    return { type: 'Interrupted', message: 'The task was interrupted', interrupted: true }
  return bodyOf(error, 0)
}

function bodyOf(error: unknown, depth: number): ErrorBody {
  if (typeof error !== 'object' || error === null) return { type: typeof error, message: textOf(error) }
  const body: ErrorBody = isError(error)
    ? { type: nameOf(error), message: textOf(error.message), stack: stackOf(error) }
    : { type: 'object', message: messageOf(error) }
  const { code, cause, errors } = error as { code?: unknown; cause?: unknown; errors?: unknown }
  if (typeof code === 'string' || typeof code === 'number') body.code = code
  if (error instanceof SerializationError) body.travel = true
  const fields = fieldsOf(error)
  if (fields !== undefined) body.fields = fields
  if (depth === DEEPEST_INNER) return body
  if (isError(cause)) body.cause = bodyOf(cause, depth + 1)
  if (Array.isArray(errors) && (error instanceof AggregateError || errors.some(isError)))
    body.errors = errors.slice(0, MOST_INNER).map((each) => bodyOf(each, depth + 1))
  return body
}

/** Returns a message for a thrown object that is not an error. */
function messageOf(thrown: { message?: unknown }): string {
  if (typeof thrown.message === 'string') return thrown.message
  const text = textOf(thrown)
  return text.includes('[object ')
    ? inspect(thrown, { breakLength: Number.POSITIVE_INFINITY, customInspect: false })
    : text
}

/** Returns whether this is the error that `vm` throws when SIGINT stops a script. */
export function isInterrupt(error: unknown): boolean {
  return (error as { code?: unknown } | null)?.code === INTERRUPTED
}

function nameOf(error: Error): string {
  const own = error.constructor?.name
  return textOf(error.name === 'Error' && own ? own : error.name)
}

/** Converts a value to a string. Never throws, even if the value's own methods do. */
function textOf(value: unknown): string {
  try {
    return String(value)
  } catch {
    return 'a value that cannot be converted to a string'
  }
}

/**
 * Returns the stack without this runtime's frames. The stacks of causes are appended, because they often hold
 * the real reason, as for a failed fetch.
 */
function stackOf(error: Error, depth = 0): string {
  const stack = textOf(error.stack)
    .split('\n')
    .filter((line) => !RUNTIME_FRAME.test(line))
    .join('\n')
  const { cause } = error
  if (cause === undefined || depth === MOST_CAUSES) return stack
  return `${stack}\n  [cause]: ${isError(cause) ? stackOf(cause, depth + 1) : textOf(cause)}`
}
