import { invalidValue } from '../../common/errors.ts'
import { isNativeFunction } from '../binding/callbacks.ts'
import type { Callable } from '../binding/declaration.ts'
import { koffi } from '../library/koffi.ts'
import type { Pointer, Ref } from '../types.ts'

/**
 * A container calls its destructor with a `void **`. A JavaScript destructor may pass that pointer directly
 * to a function such as `zframe_destroy`, as C code would. This module makes that work, although such a
 * function normally takes an array.
 */

let runningReference: Pointer | null = null
const trackedFunctions = new WeakSet<Callable>()

/** Calls a destructor, and records its argument while it runs. */
export function callDestructor(destructor: Callable, reference: Pointer): void {
  const outer = runningReference
  runningReference = reference
  try {
    destructor(reference)
  } finally {
    runningReference = outer
  }
}

/**
 * Wraps a function whose only parameter is a `void **`, so that it accepts the argument of a running
 * destructor.
 */
export function withDestructorReference(call: Callable): Callable {
  return (...args) => {
    if (runningReference === null) return call(...args)
    const reference = runningReference
    if (Array.isArray(args[0]) && args[0][0] === reference)
      throw invalidValue(
        'self_p',
        "must be the destructor's argument itself, not an array, because that argument already is a void **",
      )
    if (args[0] !== reference) return call(...args)
    const ref: Ref<Pointer> = [koffi.decode(reference, 'void *') as Pointer | null]
    try {
      return call(ref, ...args.slice(1))
    } finally {
      koffi.encode(reference, 'void *', ref[0])
    }
  }
}

/**
 * Marks a function of `C` whose JavaScript wrapper keeps records, such as `zlist_destroy`. If it is used as a
 * callback, C must call the wrapper rather than the C function, or the records would become stale.
 */
export function markTracked(callable: Callable): void {
  trackedFunctions.add(callable)
}

/** Whether C must call this callback through JavaScript, rather than directly at its own C address. */
export function needsTrampoline(value: unknown): value is Callable {
  if (typeof value !== 'function') return false
  return !isNativeFunction(value as Callable) || trackedFunctions.has(value as Callable)
}
