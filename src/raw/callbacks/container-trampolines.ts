import type { Callable } from '../binding/declaration.ts'
import { copyString, duplicateString } from '../binding/memory.ts'
import { isPointer } from '../binding/parameters.ts'
import { koffi } from '../library/koffi.ts'
import type { Pointer } from '../types.ts'
import type { Container, Role } from './container-state.ts'
import { callDestructor } from './references.ts'
import { createResultError, toHash, toOrder, toPointer, toStatus } from './results.ts'
import {
  defineTrampoline,
  getDedicatedCallback,
  hasFailed,
  runAndRethrow,
  type TrampolineGetter,
} from './trampolines.ts'

/**
 * The trampolines of lists and hash tables: C function pointers that call JavaScript callbacks (see
 * trampolines.ts). C does not tell a comparator or destructor which container is calling it. But C calls it
 * only during a call to a function of that container. So this module records the call in progress, and looks
 * up the callback there.
 */

/** A call to a container function that is in progress. */
export interface Operation {
  readonly name: string
  readonly container: Container | undefined
  readonly key: unknown
  /** The callback that was passed to this call. */
  readonly callback: Callable | null
  /** The JavaScript function that C has called to free an item during this call, if any. */
  freedBy: Callable | null
  /** The number of items and keys that C has stored without a copy, because a duplicator has thrown. */
  uncopiedCount: number
  hasUncopiedKey: boolean
  /** Whether a table has stored NULL, because its duplicator has thrown. */
  hasUncopiedItem: boolean
}

let operation: Operation | null = null

/** Runs a container function, and then rethrows the first exception that its callbacks threw, if any. */
export function runOperation<Result>(next: Operation, run: () => Result): Result {
  const outer = operation
  operation = next
  try {
    return runAndRethrow(run)
  } finally {
    operation = outer
  }
}

function requireCallback(callback: unknown): Callable {
  if (typeof callback === 'function') return callback as Callable
  throw new Error('A container with JavaScript callbacks must be used through C, in the thread that set them')
}

function getCallback(role: Role): Callable {
  return requireCallback(operation?.container?.functions[role] ?? getDedicatedCallback())
}

const createDestructorTrampoline = (role: Role) =>
  defineTrampoline(['void', 'void *'], (reference: Pointer) => {
    const isSubstitute = operation?.hasUncopiedItem && koffi.decode(reference, 'void *') === null
    if (!isSubstitute) callDestructor(getCallback(role), reference)
  })

/**
 * Creates a comparator trampoline. After a callback has thrown, it returns -1. With that result, a search
 * matches no item and a sort swaps none.
 */
const createComparatorTrampoline = (find: () => Callable) =>
  defineTrampoline(
    ['int', 'void *', 'void *'],
    (first, second) => (hasFailed() ? -1 : toOrder(find()(first, second))),
    () => -1,
  )

/**
 * The functions in which a hash table calls its duplicator. A table can store NULL as the copy of an item,
 * whereas a list would abort the process.
 */
const TABLE_INSERTIONS = /^zhashx_(insert|update|rename|dup|load|refresh)$/

function createDuplicatorTrampoline(role: Role): TrampolineGetter {
  const allowsNull = () => role === 'duplicator' && TABLE_INSERTIONS.test(operation?.name ?? '')
  const duplicate = (item: Pointer | null) => {
    if (hasFailed()) return substitute(item)
    const copy = toPointer('duplicator', getCallback(role)(item))
    if (copy === null && !allowsNull()) throw createResultError('duplicator', 'a C pointer', copy)
    return copy
  }

  // Returns a placeholder for the copy after a callback has thrown. discardResult in containers.ts later
  // removes the placeholder from the container
  const substitute = (item: Pointer | null) => {
    if (!operation) return null
    if (allowsNull()) {
      operation.hasUncopiedItem = true
      return null
    }

    if (item && /_(load|refresh)$/.test(operation.name)) return duplicateString(copyString(item))
    operation.uncopiedCount++
    operation.hasUncopiedKey ||= role === 'keyDuplicator'
    return item
  }

  return defineTrampoline(['void *', 'void *'], duplicate, substitute)
}

/** The trampolines of the callbacks that a container stores. */
export const TRAMPOLINES_BY_ROLE: Readonly<Record<Role, TrampolineGetter>> = {
  destructor: createDestructorTrampoline('destructor'),
  keyDestructor: createDestructorTrampoline('keyDestructor'),
  duplicator: createDuplicatorTrampoline('duplicator'),
  keyDuplicator: createDuplicatorTrampoline('keyDuplicator'),
  comparator: createComparatorTrampoline(() => operation?.callback ?? getCallback('comparator')),
  keyComparator: createComparatorTrampoline(() => getCallback('keyComparator')),
  hasher: defineTrampoline(
    ['size_t', 'void *'],
    (key) => toHash(getCallback('hasher')(key)),
    () => 0,
  ),
}

/** The trampoline of the functions that free single items. */
export const freeTrampoline: TrampolineGetter = defineTrampoline(
  ['void', 'void *'],
  (item: Pointer | null) => {
    const callback = requireCallback(
      operation?.container?.freeFunctions.take(item, operation.key) ?? getDedicatedCallback(),
    )
    if (operation) operation.freedBy = callback
    callback(item)
  },
)

function convertItem(item: Pointer | null): Pointer | null {
  const result: unknown = requireCallback(operation?.callback)(item)
  if (operation?.name !== 'zhashx_pack_own') return toPointer('deserializer', result)
  if (typeof result === 'string') return duplicateString(result)
  if (isPointer(result)) return result as Pointer
  throw createResultError('serializer', 'a string or a C pointer', result)
}

/** Returns a placeholder after an exception. Packing gets an empty string, because C cannot pack NULL. */
const getConversionFallback = () => (operation?.name === 'zhashx_pack_own' ? duplicateString('') : null)
const converterTrampoline = defineTrampoline(['void *', 'void *'], convertItem, getConversionFallback)

/** The trampolines of callbacks that are used only during one call, by the name of the called function. */
export const TRANSIENT_TRAMPOLINES: Readonly<Record<string, () => Pointer>> = {
  zlist_sort: TRAMPOLINES_BY_ROLE.comparator,
  zhashx_pack_own: converterTrampoline,
  zhashx_unpack_own: converterTrampoline,
  zconfig_execute: defineTrampoline(
    ['int', 'void *', 'void *', 'int'],
    (self, argument, level) => toStatus(requireCallback(operation?.callback)(self, argument, level)),
    () => -1,
  ),
}
