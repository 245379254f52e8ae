import type { Callable } from '../binding/declaration.ts'
import { findLiteral, withLiteral } from '../binding/literals.ts'
import { duplicateString, free } from '../binding/memory.ts'
import { native } from '../binding/native.ts'
import { cast, type Pointer } from '../types.ts'
import { type Container, findContainer } from './container-state.ts'

/**
 * Lets JavaScript strings be the items and keys of CZMQ's lists and hash tables. Such a container may copy a
 * string or keep its address, and there is no way to ask which. So the string is first copied to C memory
 * that can outlive the call. After the call, that memory is freed unless the container has stored its
 * address.
 */

/**
 * Returns the address that the container has just stored. It receives the arguments and the result of the
 * function that stored it.
 */
type StoredAddressReader = (args: Pointer[], result: Pointer) => Pointer | null

interface Parameter {
  readonly index: number
  readonly isKey: boolean
  /** Absent if the container only compares the argument, and does not store it. */
  readonly stored?: StoredAddressReader
}

const itemParameter = (index: number, stored?: StoredAddressReader): Parameter => ({
  index,
  isKey: false,
  ...(stored && { stored }),
})
const keyParameter = (index: number, stored?: StoredAddressReader): Parameter => ({
  index,
  isKey: true,
  ...(stored && { stored }),
})

const readFromNode: StoredAddressReader = (_, handle) => native.zlistx_handle_item(handle)
const readFromCursor: StoredAddressReader = ([self]) => native.zhashx_cursor(cast(self as Pointer))

function parametersOf(name: string, lookUp: Callable): Parameter[] {
  const readFromTable: StoredAddressReader = ([self, name]) => lookUp(self, name) as Pointer | null
  const parameters: Record<string, Parameter[]> = {
    zlist_append: [itemParameter(1, ([self]) => native.zlist_tail(cast(self as Pointer)))],
    zlist_push: [itemParameter(1, ([self]) => native.zlist_head(cast(self as Pointer)))],
    zlist_exists: [itemParameter(1)],
    zlist_remove: [itemParameter(1)],
    zlist_freefn: [itemParameter(1)],
    zlistx_add_start: [itemParameter(1, readFromNode)],
    zlistx_add_end: [itemParameter(1, readFromNode)],
    zlistx_insert: [itemParameter(1, readFromNode)],
    zlistx_find: [itemParameter(1)],
    zhash_insert: [itemParameter(2, readFromTable)],
    zhash_update: [itemParameter(2, readFromTable)],
    zhashx_insert: [keyParameter(1, readFromCursor), itemParameter(2, readFromTable)],
    zhashx_update: [keyParameter(1, readFromCursor), itemParameter(2, readFromTable)],
    zhashx_rename: [keyParameter(2, readFromCursor), keyParameter(1)],
    zhashx_lookup: [keyParameter(1)],
    zhashx_delete: [keyParameter(1)],
    zhashx_freefn: [keyParameter(1)],
  }
  return parameters[name] ?? []
}

/**
 * Wraps a function of a container, so that its items and keys can be strings.
 *
 * @param lookUp - Returns the item of a table for a key. It must be able to call JavaScript callbacks.
 */
export function withContainerStrings(name: string, call: Callable, lookUp: Callable): Callable {
  return parametersOf(name, lookUp).reduceRight((inner, each) => withStringArgument(each, inner), call)
}

function withStringArgument({ index, isKey, stored }: Parameter, call: Callable): Callable {
  return (...args) => {
    const value: unknown = args[index]
    if (typeof value === 'bigint') return call(...args)

    const container = findContainer(args[0])
    if (typeof value !== 'string') {
      if (ArrayBuffer.isView(value) && copiesAsText(container, isKey))
        args[index] = ensureNulTerminated(value)
      return call(...args)
    }

    if (isKey && copiesAsText(container, isKey)) return call(...args)
    if (!stored) {
      args[index] = findLiteral(value) ?? value
      return call(...args)
    }

    const store = (pointer: Pointer): [unknown, boolean] => {
      args[index] = pointer
      const result = call(...args) as Pointer
      return [result, stored(args, result) === pointer]
    }
    return hasDestructor(container, isKey) ? withOwnCopy(value, store) : withLiteral(value, store)
  }
}

/**
 * Whether the container is known to treat an argument as a NUL-terminated string, and to store a copy of it.
 */
function copiesAsText(container: Container | undefined, isKey: boolean): boolean {
  if (!isKey) return container?.isAutofree === true
  return !container || !('hasher' in container.functions || 'keyDuplicator' in container.functions)
}

function hasDestructor(container: Container | undefined, isKey: boolean): boolean {
  return isKey ? container?.functions.keyDestructor !== null : Boolean(container?.functions.destructor)
}

/** Stores a heap copy of a string, for containers that free their items. */
function withOwnCopy(text: string, store: (pointer: Pointer) => [unknown, boolean]): unknown {
  const pointer = duplicateString(text)
  const [result, isKept] = store(pointer)
  if (!isKept) free(pointer)
  return result
}

/** Appends a NUL unless the bytes contain one, so that C does not read past their end. */
function ensureNulTerminated(view: ArrayBufferView): Uint8Array {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
  return bytes.includes(0) ? bytes : Buffer.concat([bytes], bytes.length + 1)
}
