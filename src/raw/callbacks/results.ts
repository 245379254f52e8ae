import { inspect, types } from 'node:util'
import { writeToStderr } from '../../common/stderr.ts'
import { isPointer } from '../binding/parameters.ts'
import type { Pointer } from '../types.ts'

/**
 * Converts the results of callbacks to their C types. After an invalid result, koffi would stop calling
 * JavaScript.
 */

let hasWarnedOfPromise = false

/**
 * Converts the result of a handler. As in C, booleans are 0 and 1; any other value that is not a number is 0.
 */
export function toStatus(result: unknown): number {
  if (typeof result === 'number') return result | 0
  if (typeof result === 'boolean' || typeof result === 'bigint') return Number(result) | 0
  if (types.isPromise(result)) warnOfPromise()
  return 0
}

function warnOfPromise(): void {
  if (hasWarnedOfPromise) return
  hasWarnedOfPromise = true
  writeToStderr(
    'czmq: a handler returned a promise, which counts as 0. C does not wait for it, and code after an await runs only when the event loop does. Use a function that is not async.\n',
  )
}

/**
 * Converts the result of a comparator. Only its sign is kept, because a fraction or a bigint does not fit an
 * `int`.
 */
export function toOrder(result: unknown): number {
  return Math.sign(Number(toNumeric('comparator', result)))
}

/** Converts the result of a hash function. */
export function toHash(result: unknown): bigint {
  const hash = toNumeric('hash function', result)
  return BigInt.asUintN(64, typeof hash === 'bigint' ? hash : BigInt(Math.trunc(hash)))
}

function toNumeric(role: string, result: unknown): number | bigint {
  if (typeof result === 'bigint' || (typeof result === 'number' && Number.isFinite(result))) return result
  if (typeof result === 'boolean' || result === undefined || result === null) return Number(result ?? 0)
  throw createResultError(role, 'a finite number', result)
}

/** Converts a result that is a pointer or NULL. */
export function toPointer(role: string, result: unknown): Pointer | null {
  if (result === undefined || result === null) return null
  if (isPointer(result)) return result as Pointer
  throw createResultError(role, 'a C pointer', result)
}

/** Creates the error for a result that cannot be converted. */
export function createResultError(role: string, expected: string, result: unknown): TypeError {
  const shown = typeof result === 'string' ? 'a string' : inspect(result, { depth: -1 })
  const error = new TypeError(`The ${role} must return ${expected}, but it returned ${shown}`)
  return Object.assign(error, { code: 'ERR_INVALID_RETURN_VALUE' })
}
