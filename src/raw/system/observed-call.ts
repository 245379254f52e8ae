import { monotonicTime } from '../../common/timers.ts'
import type { Callable } from '../binding/declaration.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'

/**
 * A C call on a native thread that can be waited for with a timeout. It is needed because macOS has no timed
 * `pthread_join`.
 *
 * The thread must make the call and then increment a counter, which the waiting thread polls. But a thread
 * can be started with only one C function. So it runs `zlist_purge` on a list of two items, whose free
 * functions are the actual call and the increment.
 */
export interface ObservedCall {
  /** The name of the C function that the thread must run. */
  readonly name: string
  readonly argument: Pointer
  /** Waits up to `milliseconds` for the call to return. Returns false on timeout. */
  returnsWithin: (milliseconds: number) => boolean
  /** Frees the call's memory. Call it after the thread has been joined or has failed to start. */
  destroy: () => void
}

const PROTOTYPES = {
  newList: 'void *zlist_new()',
  append: 'int zlist_append(void *, void *)',
  setFunction: 'void *zlist_freefn(void *, void *, void *, bool)',
  pop: 'void *zlist_pop(void *)',
  destroyList: 'void zlist_destroy(void *)',
  newCounter: 'void *zmq_atomic_counter_new()',
  count: 'int zmq_atomic_counter_value(void *)',
  destroyCounter: 'void zmq_atomic_counter_destroy(void *)',
  sleep: 'void zclock_sleep(int)',
}
type BoundFunctions = Record<keyof typeof PROTOTYPES, Callable>

let boundFunctions: BoundFunctions | undefined

/** Binds the C functions that {@link createObservedCall} needs. */
export function bindObservedCalls(): BoundFunctions {
  boundFunctions ??= Object.fromEntries(
    Object.entries(PROTOTYPES).map(([name, prototype]) => [
      name,
      library().handle.func(prototype) as Callable,
    ]),
  ) as BoundFunctions
  return boundFunctions
}

/** Prepares the call `name(argument)`. */
export function createObservedCall(name: string, argument: Pointer): ObservedCall {
  const { newList, newCounter } = bindObservedCalls()
  const list = newList() as Pointer
  const counter = newCounter() as Pointer
  addCall(list, name, argument)
  addCall(list, 'zmq_atomic_counter_inc', counter)
  return {
    name: 'zlist_purge',
    argument: list,
    returnsWithin: (milliseconds) => waitForCounter(counter, milliseconds),
    destroy: () => destroy(list, counter),
  }
}

function addCall(list: Pointer, name: string, argument: Pointer): void {
  const { append, setFunction } = bindObservedCalls()
  append(list, argument)
  setFunction(list, argument, library().address(name), true)
}

function waitForCounter(counter: Pointer, milliseconds: number): boolean {
  const { count, sleep } = bindObservedCalls()
  const deadline = monotonicTime() + milliseconds
  while (count(counter) === 0 && monotonicTime() < deadline) sleep(1)
  return count(counter) === 1
}

function destroy(list: Pointer, counter: Pointer): void {
  const { pop, destroyList, destroyCounter } = bindObservedCalls()
  // Destroying the list would run the calls that are still in it
  while (pop(list));
  destroyList(BigUint64Array.of(list))
  destroyCounter(BigUint64Array.of(counter))
}
