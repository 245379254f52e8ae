import { inspect } from 'node:util'
import { isMainThread } from 'node:worker_threads'
import { writeToStderr } from '../../common/stderr.ts'
import type { Callable } from '../binding/declaration.ts'
import { koffi } from '../library/koffi.ts'
import type { Pointer } from '../types.ts'

/**
 * A trampoline is a C function pointer that calls a JavaScript function. koffi has two limits: a process can
 * have only 8192, and a trampoline that is registered during a callback stops working when that callback
 * returns. So each thread has one shared trampoline per purpose, and registers them all before its first
 * callback.
 *
 * If C calls a shared trampoline from another thread, it cannot find out which callback is meant. So the
 * first 256 container callbacks of the main thread each get a dedicated trampoline.
 *
 * After an exception in a callback, koffi would stop calling JavaScript. So a trampoline stores the exception
 * and returns a failure to C. The exception is rethrown when the C call returns.
 */

interface Trampoline {
  readonly returns: string
  readonly parameters: string[]
  readonly relay: Callable
  address: Pointer | null
}

/** A C call in progress that may call back into JavaScript. */
interface Call {
  failure: { error: unknown } | null
}

const trampolines: Trampoline[] = []
let currentCall: Call | null = null
/** The number of C objects that hold the address of a trampoline. */
let userCount = 0

/** The number of dedicated trampolines that can still be created. They are never released. */
let spareCount = isMainThread ? 256 : 0
/**
 * The callback of the innermost running trampoline. It is null for a shared trampoline, and undefined if none
 * is running.
 */
let runningCallback: Callable | null | undefined

/** Returns the address of a trampoline, preferably one that is dedicated to `callback`. */
export type TrampolineGetter = (callback?: Callable) => Pointer

/** Returns the callback that the running trampoline belongs to, if any. */
export function getDedicatedCallback(): Callable | null {
  return runningCallback ?? null
}

/**
 * Declares a trampoline, and returns a function that returns its address.
 *
 * @param signature - The result type and the parameter types, as koffi names them.
 * @param onFailure - Returns the result for C if `target` has thrown.
 */
export function defineTrampoline(
  [returns, ...parameters]: [string, ...string[]],
  target: Callable,
  onFailure: Callable = () => undefined,
): TrampolineGetter {
  const createRelay =
    (own: WeakRef<Callable> | null) =>
    (first: unknown, second: unknown, third: unknown): unknown => {
      const outer = runningCallback
      runningCallback = own?.deref() ?? null
      try {
        return target(first, second, third)
      } catch (error) {
        recordFailure(error)
        return onFailure(first)
      } finally {
        runningCallback = outer
      }
    }

  const trampoline: Trampoline = { returns, parameters, relay: createRelay(null), address: null }
  trampolines.push(trampoline)

  const ownAddresses = new WeakMap<Callable, Pointer>()
  return (callback) => {
    if (trampoline.address === null) registerAll()
    if (callback && !ownAddresses.has(callback) && spareCount > 0 && runningCallback === undefined) {
      spareCount--
      ownAddresses.set(callback, register(trampoline, createRelay(new WeakRef(callback))))
    }
    return (callback && ownAddresses.get(callback)) ?? (trampoline.address as Pointer)
  }
}

function register({ returns, parameters }: Trampoline, relay: Callable): Pointer {
  return koffi.register(relay, koffi.pointer(koffi.proto(returns, parameters))) as unknown as Pointer
}

function registerAll(): void {
  for (const each of trampolines) each.address ??= register(each, each.relay)
  if (!isMainThread) process.once('exit', unregisterUnused)
}

/**
 * Releases this worker's trampolines unless they are in use. koffi does not release them when a worker ends.
 */
function unregisterUnused(): void {
  if (userCount > 0 || currentCall) return
  for (const each of trampolines) {
    if (each.address) koffi.unregister(each.address)
    each.address = null
  }
}

/** Records that a C object has started (1) or stopped (-1) using trampolines. */
export function adjustUserCount(change: 1 | -1): void {
  userCount += change
}

function recordFailure(error: unknown): void {
  if (currentCall) currentCall.failure ??= { error }
  else writeToStderr(`czmq: a callback threw an error outside any call through C: ${inspect(error)}\n`)
}

/** Whether a callback of the running call has thrown. */
export function hasFailed(): boolean {
  return Boolean(currentCall?.failure)
}

/** Runs a C call, and then rethrows the first exception that its callbacks threw, if any. */
export function runAndRethrow<Result>(run: () => Result): Result {
  const outer = currentCall
  const call: Call = { failure: null }
  currentCall = call
  let result: Result
  try {
    result = run()
  } finally {
    currentCall = outer
  }
  if (call.failure) throw call.failure.error
  return result
}
