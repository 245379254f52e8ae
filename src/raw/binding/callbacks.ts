import { invalidType } from '../../common/errors.ts'
import { callbackParameters, callbackTypes } from '../generated/callbacks.ts'
import { koffi, type TypeObject } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { Pointer, PollItem, Ref } from '../types.ts'
import type { Callable } from './declaration.ts'
import { pollItemType } from './structs.ts'

/**
 * JavaScript functions that C calls. After an exception in a callback, koffi would stop calling JavaScript,
 * and `zloop` would spin forever. So a wrapper stores the exception and returns a failure to C; the enclosing
 * call then throws the exception.
 *
 * A callback that CZMQ calls on another thread cannot be JavaScript, because `zactor_new` would wait for it
 * indefinitely. A function of `C` can be passed instead: `C.zactor_new(C.zproxy, null)`.
 */

type CallbackName = keyof typeof callbackTypes
type CallbackLifetime = 'during the call' | 'until destroyed' | 'foreign thread'

/** The addresses of the functions of `C`, so that they can be passed as function pointers. */
const addresses = new WeakMap<Callable, () => Pointer>()
/** The trampolines that each C object may call. They are unregistered when the object is destroyed. */
const trampolinesByOwner = new Map<Pointer, bigint[]>()
/** The callback types. They are created on first use in each thread, because koffi's types are per thread. */
const koffiTypes = new Map<CallbackName, TypeObject>()
let pendingException: { error: unknown } | undefined

/** Records how to find the address of a function of `C` in the library. */
export function rememberAddress(name: string, callable: Callable): void {
  addresses.set(callable, () => library().address(name) as Pointer)
}

/** Whether a function is one of the library's, which has an address. */
export function isNativeFunction(callable: Callable): boolean {
  return addresses.has(callable)
}

/** Records that `callable` has the same C address as `other`. */
export function aliasAddress(callable: Callable, other: Callable): void {
  const address = addresses.get(other)
  if (address) addresses.set(callable, address)
}

/** Returns the indexes of a function's callback parameters. */
export function callbackIndexesOf(name: string): number[] {
  return callbackParametersOf(name).map(([index]) => index)
}

type CallbackParameter = readonly [index: number, type: CallbackName, lifetime: CallbackLifetime]

function callbackParametersOf(name: string): readonly CallbackParameter[] {
  if (!Object.hasOwn(callbackParameters, name)) return []
  return callbackParameters[name as keyof typeof callbackParameters]
}

/** The classes whose objects keep callbacks. */
const CLASSES_WITH_CALLBACKS = ['zloop_', 'zlist_', 'zlistx_', 'zhash_', 'zhashx_', 'zmq_timers_']

/** Whether this function may call JavaScript callbacks, including those registered earlier. */
export function mayCallBack(name: string): boolean {
  return CLASSES_WITH_CALLBACKS.some((prefix) => name.startsWith(prefix)) || name in callbackParameters
}

/**
 * Wraps a function so that it accepts JavaScript callbacks. If a callback throws, C receives a failure, and
 * the wrapper throws the exception after C has returned.
 */
export function withCallbacks(name: string, call: Callable): Callable {
  const parameters = callbackParametersOf(name)
  const destroys = name.endsWith('_destroy')
  return (...args) => {
    const owner = destroys ? (args[0] as Ref<Pointer>)[0] : null
    const transient: bigint[] = []
    for (const [index, type, lifetime] of parameters) {
      args[index] = toFunctionPointer(args[index], type, lifetime, args[0] as Pointer, transient)
    }
    try {
      return call(...args)
    } finally {
      for (const each of transient) koffi.unregister(each)
      if (owner) unregisterCallbacks(owner)
      rethrow()
    }
  }
}

function rethrow(): void {
  const failure = pendingException
  pendingException = undefined
  if (failure) throw failure.error
}

function unregisterCallbacks(owner: Pointer): void {
  for (const each of trampolinesByOwner.get(owner) ?? []) koffi.unregister(each)
  trampolinesByOwner.delete(owner)
}

function toFunctionPointer(
  value: unknown,
  type: CallbackName,
  lifetime: CallbackLifetime,
  owner: Pointer,
  transient: bigint[],
): unknown {
  if (typeof value !== 'function') return value
  const address = addresses.get(value as Callable)
  if (address) return address()
  if (lifetime === 'foreign thread') {
    throw invalidType(type, 'a function of C or an address, because another thread calls it', value)
  }
  const pointer = koffi.register(
    catchExceptions(value as Callable, type),
    koffi.pointer(koffiTypeOf(type)),
  ) as unknown as bigint
  if (lifetime === 'during the call') transient.push(pointer)
  else trampolinesByOwner.set(owner, [...(trampolinesByOwner.get(owner) ?? []), pointer])
  return pointer
}

function koffiTypeOf(name: CallbackName): TypeObject {
  const [returns, parameters] = callbackTypes[name]
  const made = koffiTypes.get(name) ?? koffi.proto(returns, [...parameters])
  koffiTypes.set(name, made)
  return made
}

function catchExceptions(callback: Callable, name: CallbackName): Callable {
  const failed = callbackTypes[name][0] === 'int' ? -1 : callbackTypes[name][0] === 'void *' ? null : 0
  return (...args) => {
    if (pendingException) return failed
    try {
      if (name === 'zloop_fn') args[1] = koffi.decode(args[1], pollItemType()) as PollItem
      const result: unknown = callback(...args)
      return result ?? (failed === null ? null : 0)
    } catch (error) {
      pendingException = { error }
      return failed
    }
  }
}
