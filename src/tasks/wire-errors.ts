// How the error of a handler travels from the worker to the dispatcher.

import { inspect } from 'node:util'
import { describeWithDetails, type ErrorDetails, isError } from '../../packages/shared/src/error-details.ts'
import { isObject } from './values.ts'

/** An error as it travels. */
export interface WireError extends ErrorDetails<WireError> {
  readonly name?: string | undefined
  readonly message?: string | undefined
  readonly stack?: string | undefined
}

/** A foreign worker may nest its errors without limit. Deeper ones are left out. */
const MAX_ERROR_DEPTH = 5

/** Describes what a handler has thrown. The details are left out if the error would exceed `mostBytes`. */
export function toWireError(thrown: unknown, mostBytes: number): WireError {
  try {
    const error = describeWithDetails(thrown, describeError)
    // The details must not make the reply exceed the dispatcher's `maxMessageSize`
    return JSON.stringify(error).length <= mostBytes ? error : { ...describeError(thrown), code: error.code }
  } catch {
    return { name: 'Error', message: 'The handler has thrown a value that cannot be read' }
  }
}

function describeError(thrown: unknown): WireError {
  if (!isError(thrown)) return { name: 'Error', message: toText(thrown) ?? inspect(thrown) }
  return { name: String(thrown.name), message: String(thrown.message), stack: toText(thrown.stack) }
}

/** Turns a received error into an `Error`. A detail that has another type than the protocol's is ignored. */
export function restoreError(wire: WireError, depth = 0): Error {
  const { code, fields, cause, errors } = wire
  const isInner = (each: unknown): each is WireError => isObject(each) && depth < MAX_ERROR_DEPTH
  const restoreInner = (inner: WireError): Error => restoreError(inner, depth + 1)

  const error = new Error(toText(wire.message) ?? '', isInner(cause) ? { cause: restoreInner(cause) } : {})
  error.name = toText(wire.name) ?? 'Error'
  error.stack = toText(wire.stack) ?? String(error)

  if (typeof code === 'string' || typeof code === 'number') Object.assign(error, { code })
  if (Array.isArray(errors)) Object.assign(error, { errors: errors.filter(isInner).map(restoreInner) })
  // A field must not replace a method or the prototype
  for (const [key, value] of Object.entries(isObject(fields) ? fields : {}))
    if (!(key in error)) Reflect.set(error, key, value)
  return error
}

function toText(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined
}
