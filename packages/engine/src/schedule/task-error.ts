// The error that a program gets for one that an engine has described.

import { SerializationError } from '../message/encode.ts'
import { type ErrorBody, SINCE } from '../message/message.ts'
import type { KnownFunction } from '../tasks/known.ts'
import { calledFrom, type Origin, TaskError } from './errors.ts'

/** What an error says about the engine that it comes from. */
export interface Answerer {
  readonly name: string
  readonly protocol: number
  /** Why its last process ended; null if it has its first one. */
  readonly replacement: { readonly reason: string; readonly hadCalls: boolean } | null
}

/** How older engines of Python and Node.js report a kind of value that they do not know. */
const UNKNOWN_KINDS = [
  { feature: 'tables', since: SINCE.uses, message: /^'table'$|unknown kind: "table"$/ },
  { feature: 'tuple()', since: SINCE.tuples, message: /^'tuple'$|unknown kind: "tuple"$/ },
]

/** The error for a feature that an engine does not have. */
export function olderHost(engine: string, feature: string): Error {
  return new Error(
    `The host of the engine ${engine} has an older version of @czmq/engine, which lacks ${feature}. Update it there`,
  )
}

/** Which task has failed. */
interface Failed {
  origin: Origin
  uses: KnownFunction | null
  /** Its index, if it is that of a map. */
  item?: number
}

export function errorFrom(body: ErrorBody, engine: Answerer, { origin, uses, item }: Failed): Error {
  const isOlder = engine.protocol < SINCE.uses
  if (body.travel === true) {
    const note = isOlder ? `. ${olderHost(engine.name, 'tables and some other values').message}` : ''
    return calledFrom(new SerializationError(body.message + note), origin)
  }
  const unknown = UNKNOWN_KINDS.find(
    ({ since, message }) => engine.protocol < since && message.test(body.message),
  )
  // A KeyError of the task itself would have its lines in the traceback
  if (unknown && !body.stack?.includes('File "'))
    return calledFrom(new SerializationError(olderHost(engine.name, unknown.feature).message), origin)
  return new TaskError(withReplacement(body, engine, uses), engine.name, origin, item)
}

function withReplacement(body: ErrorBody, { replacement }: Answerer, uses: KnownFunction | null): ErrorBody {
  if (replacement === null || !isAboutLoss(body, uses, replacement.hadCalls)) return body
  const note = `The engine was replaced ${replacement.reason}, and has lost its variables and installed files. The option setup prepares each new engine`
  return { ...body, message: `${body.message}. ${note}`, stack: `${body.stack ?? body.message}\n${note}` }
}

/** Whether an error is about a variable, or a module that `install` may have sent. */
function isAboutLoss(
  { type, code, message }: ErrorBody,
  uses: KnownFunction | null,
  hadCalls: boolean,
): boolean {
  if (type === 'ModuleNotFoundError' || code === 'ERR_MODULE_NOT_FOUND') return hadCalls
  // For functions that are sent as source, the engine has decided that already
  if (uses?.definition.kind === 'source') return message.includes('is not defined in the engine')
  return type === 'NameError' || type === 'ReferenceError'
}
