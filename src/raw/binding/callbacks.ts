import { invalidType } from '../../common/errors.ts'
import { callbackParameters } from '../generated/callbacks.ts'
import type { Pointer } from '../types.ts'
import type { Callable } from './declaration.ts'

/**
 * Lets functions of `C` be passed as function pointers, as in `C.zactor_new(C.zproxy, null)`. JavaScript
 * callbacks are implemented in `src/raw/callbacks`.
 */

const addresses = new WeakMap<Callable, () => Pointer | null>()

/** Records how to find the address of a function of `C`. */
export function rememberAddress(callable: Callable, find: () => Pointer | null): void {
  let address: Pointer | null = null
  addresses.set(callable, () => {
    address ??= find()
    return address
  })
}

/** Records that `callable` has the same C address as `other`. */
export function aliasAddress(callable: Callable, other: Callable): void {
  const address = addresses.get(other)
  if (address) addresses.set(callable, address)
}

/** Whether a function is one of the library's, which has an address. */
export function isNativeFunction(callable: Callable): boolean {
  return addresses.has(callable)
}

/** Returns the indexes of a function's callback parameters. */
export function callbackIndexesOf(name: string): readonly number[] {
  return Object.hasOwn(callbackParameters, name)
    ? callbackParameters[name as keyof typeof callbackParameters]
    : []
}

/** Wraps a function with callback parameters, so that it accepts functions of `C` for them. */
export function withFunctionPointers(name: string, call: Callable): Callable {
  const indexes = callbackIndexesOf(name)
  if (indexes.length === 0) return call
  return (...args) => {
    for (const index of indexes) args[index] = toFunctionPointer(args[index])
    return call(...args)
  }
}

function toFunctionPointer(value: unknown): unknown {
  if (typeof value !== 'function') return value
  const address = addresses.get(value as Callable)
  if (address) return address()
  throw invalidType(
    'callback',
    'a function of C or an address, because another thread or a signal handler calls it',
    value,
  )
}
