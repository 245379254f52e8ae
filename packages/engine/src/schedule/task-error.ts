// Converts an error that an engine has reported to the error that the program receives.

import { SerializationError } from '../message/encode.ts'
import { type ErrorBody, MIN_PROTOCOL } from '../message/message.ts'
import type { RegisteredFunction } from '../tasks/known.ts'
import { type CallOrigin, setCallSite, TaskError } from './errors.ts'

/** The details of an engine that error messages use. */
export interface EngineDetails {
  readonly name: string
  readonly protocol: number
  /** The reason why the previous process ended; null while the first process is running. */
  readonly replacement: { readonly reason: string; readonly hadCalls: boolean } | null
}

/** The messages with which Python and Node.js engines of earlier versions reject an unknown kind of value. */
const UNKNOWN_KINDS = [
  { feature: 'tables', since: MIN_PROTOCOL.uses, message: /^'table'$|unknown kind: "table"$/ },
  { feature: 'tuple()', since: MIN_PROTOCOL.tuples, message: /^'tuple'$|unknown kind: "tuple"$/ },
]

/** Creates the error for a feature that an engine's version lacks. */
export function createOutdatedHostError(engine: string, feature: string): Error {
  return new Error(
    `The host of the engine ${engine} has an older version of @czmq/engine, which lacks ${feature}. Update it there`,
  )
}

/** Identifies the task that failed. */
interface FailedTask {
  origin: CallOrigin
  callee: RegisteredFunction | null
  /** The item's index, if the task is part of a map. */
  item?: number
}

export function toTaskError(
  body: ErrorBody,
  engine: EngineDetails,
  { origin, callee, item }: FailedTask,
): Error {
  const isOlder = engine.protocol < MIN_PROTOCOL.uses
  if (body.travel === true) {
    const note = isOlder
      ? `. ${createOutdatedHostError(engine.name, 'tables and some other values').message}`
      : ''
    return setCallSite(new SerializationError(body.message + note), origin)
  }

  const unknown = UNKNOWN_KINDS.find(
    ({ since, message }) => engine.protocol < since && message.test(body.message),
  )
  // If the traceback has source lines, the task itself raised this KeyError, and the engine's version is not
  // the cause
  if (unknown && !body.stack?.includes('File "'))
    return setCallSite(
      new SerializationError(createOutdatedHostError(engine.name, unknown.feature).message),
      origin,
    )

  return new TaskError(addReplacementNote(body, engine, callee), engine.name, origin, item)
}

function addReplacementNote(
  body: ErrorBody,
  { replacement }: EngineDetails,
  callee: RegisteredFunction | null,
): ErrorBody {
  if (replacement === null || !isAboutLostState(body, callee, replacement.hadCalls)) return body
  const note = `The engine was replaced ${replacement.reason}, and has lost its variables and installed files. Use the setup option to restore them in each new process`
  return { ...body, message: `${body.message}. ${note}`, stack: `${body.stack ?? body.message}\n${note}` }
}

/** Returns whether an error concerns a missing variable, or a missing module that `install` may have sent. */
function isAboutLostState(
  { type, code, message }: ErrorBody,
  callee: RegisteredFunction | null,
  hadCalls: boolean,
): boolean {
  if (type === 'ModuleNotFoundError' || code === 'ERR_MODULE_NOT_FOUND') return hadCalls
  // For a function sent as source, the engine has already recognised the case and reworded the message
  if (callee?.definition.kind === 'source') return message.includes('is not defined in the engine')
  return type === 'NameError' || type === 'ReferenceError'
}
