import { invalidType } from '../../common/errors.ts'
import { callbackParameters, callbackTypes } from '../generated/callbacks.ts'
import { koffi, type TypeObject } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import type { Pointer, PollItem, Ref } from '../types.ts'
import type { Callable } from './declaration.ts'
import { pollItem } from './structs.ts'

/**
 * JavaScript functions that C calls. After an exception in a callback, koffi would stop calling JavaScript,
 * and `zloop` would spin forever. So a wrapper stores the exception and returns a failure to C; the enclosing
 * call then throws the exception.
 *
 * A callback that CZMQ calls on another thread cannot be JavaScript, because `zactor_new` would wait for it
 * indefinitely. A function of `C` can be passed instead: `C.zactor_new(C.zproxy, null)`.
 */

type CallbackName = keyof typeof callbackTypes
type Moment = 'during the call' | 'until destroyed' | 'foreign thread'

/** The addresses of the functions of `C`, so that they can be passed as function pointers. */
const addresses = new WeakMap<Callable, () => Pointer>()
/** The trampolines that each C object may call. They are unregistered when the object is destroyed. */
const registered = new Map<Pointer, bigint[]>()
/** The callback types. They are created on first use in each thread, because koffi's types are per thread. */
const types = new Map<CallbackName, TypeObject>()
let thrown: { error: unknown } | undefined

/** Records how to find the address of a function of `C` in the library. */
export function rememberAddress(name: string, callable: Callable): void {
  addresses.set(callable, () => library().address(name) as Pointer)
}

/** Records that `callable` has the same C address as `other`. */
export function sameAddress(callable: Callable, other: Callable): void {
  const address = addresses.get(other)
  if (address) addresses.set(callable, address)
}

/** Returns the indexes of a function's callback parameters. */
export function callbacksOf(name: string): number[] {
  return parametersOf(name).map(([index]) => index)
}

type CallbackParameter = readonly [index: number, type: CallbackName, moment: Moment]

function parametersOf(name: string): readonly CallbackParameter[] {
  if (!Object.hasOwn(callbackParameters, name)) return []
  return callbackParameters[name as keyof typeof callbackParameters]
}

/** The classes whose objects keep callbacks. */
const KEEP_CALLBACKS = ['zloop_', 'zlist_', 'zlistx_', 'zhash_', 'zhashx_', 'zmq_timers_']

/** Whether this function may call JavaScript callbacks, including those registered earlier. */
export function callsBack(name: string): boolean {
  return KEEP_CALLBACKS.some((prefix) => name.startsWith(prefix)) || name in callbackParameters
}

/**
 * Wraps a function so that it accepts JavaScript callbacks. If a callback throws, C receives a failure, and
 * the wrapper throws the exception after C has returned.
 */
export function withCallbacks(name: string, call: Callable): Callable {
  const parameters = parametersOf(name)
  const destroys = name.endsWith('_destroy')
  return (...args) => {
    const owner = destroys ? (args[0] as Ref<Pointer>)[0] : null
    const transient: bigint[] = []
    for (const [index, type, moment] of parameters) {
      args[index] = pointerTo(args[index], type, moment, args[0] as Pointer, transient)
    }
    try {
      return call(...args)
    } finally {
      for (const each of transient) koffi.unregister(each)
      if (owner) release(owner)
      rethrow()
    }
  }
}

function rethrow(): void {
  const failure = thrown
  thrown = undefined
  if (failure) throw failure.error
}

function release(owner: Pointer): void {
  for (const each of registered.get(owner) ?? []) koffi.unregister(each)
  registered.delete(owner)
}

function pointerTo(
  value: unknown,
  type: CallbackName,
  moment: Moment,
  owner: Pointer,
  transient: bigint[],
): unknown {
  if (typeof value !== 'function') return value
  const address = addresses.get(value as Callable)
  if (address) return address()
  if (moment === 'foreign thread') {
    throw invalidType(type, 'a function of C or an address, because another thread calls it', value)
  }
  const pointer = koffi.register(
    guarded(value as Callable, type),
    koffi.pointer(prototype(type)),
  ) as unknown as bigint
  if (moment === 'during the call') transient.push(pointer)
  else registered.set(owner, [...(registered.get(owner) ?? []), pointer])
  return pointer
}

function prototype(name: CallbackName): TypeObject {
  const [returns, parameters] = callbackTypes[name]
  const made = types.get(name) ?? koffi.proto(returns, [...parameters])
  types.set(name, made)
  return made
}

function guarded(callback: Callable, name: CallbackName): Callable {
  const failed = callbackTypes[name][0] === 'int' ? -1 : callbackTypes[name][0] === 'void *' ? null : 0
  return (...args) => {
    if (thrown) return failed
    try {
      if (name === 'zloop_fn') args[1] = koffi.decode(args[1], pollItem()) as PollItem
      const result: unknown = callback(...args)
      return result ?? (failed === null ? null : 0)
    } catch (error) {
      thrown = { error }
      return failed
    }
  }
}
