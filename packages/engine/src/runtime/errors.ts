import { SerializationError } from '../message/encode.ts'
import type { ErrorBody } from '../message/message.ts'

const RUNTIME_FRAME =
  /[/\\](?:engine[/\\](?:src|dist)|@czmq[/\\]engine[/\\]dist)[/\\](?:runtime|message)[/\\]|^\s+at .*\(node:vm:|^\s+at node:vm:/

const INTERRUPTED = 'ERR_SCRIPT_EXECUTION_INTERRUPTED'

/** The error for a task that was interrupted while it waited. */
export function interruption(): Error {
  return Object.assign(new Error('The task was interrupted'), { code: INTERRUPTED })
}

const MOST_CAUSES = 5

/** How an error is sent, whatever was thrown. */
export function errorBody(error: unknown): ErrorBody {
  if (isInterrupt(error))
    return { type: 'Interrupted', message: 'The task was interrupted', interrupted: true }
  if (!(error instanceof Error)) return { type: typeof error, message: textOf(error) }
  const body: ErrorBody = { type: nameOf(error), message: textOf(error.message), stack: stackOf(error) }
  const { code } = error as { code?: unknown }
  if (typeof code === 'string' || typeof code === 'number') body.code = code
  if (error instanceof SerializationError) body.travel = true
  return body
}

/** What `vm` throws when SIGINT has ended a script. */
export function isInterrupt(error: unknown): boolean {
  return (error as { code?: unknown } | null)?.code === INTERRUPTED
}

function nameOf(error: Error): string {
  const own = error.constructor?.name
  return textOf(error.name === 'Error' && own ? own : error.name)
}

/** Never throws, though the value's own methods may. */
function textOf(value: unknown): string {
  try {
    return String(value)
  } catch {
    return 'a value that cannot be converted to a string'
  }
}

/** The stack without the functions of this runtime, with those of its causes: they say why a fetch has failed, for instance. */
function stackOf(error: Error, depth = 0): string {
  const stack = textOf(error.stack)
    .split('\n')
    .filter((line) => !RUNTIME_FRAME.test(line))
    .join('\n')
  const { cause } = error
  if (cause === undefined || depth === MOST_CAUSES) return stack
  return `${stack}\n  [cause]: ${cause instanceof Error ? stackOf(cause, depth + 1) : textOf(cause)}`
}
