import { invalidValue } from '../../common/errors.ts'
import type { Callable } from '../binding/declaration.ts'
import { isLiteral } from '../binding/literals.ts'
import { native } from '../binding/native.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import { cast, type Pointer } from '../types.ts'
import { findContainer, forgetContainer, getOrCreateContainer, type Role } from './container-state.ts'
import {
  freeTrampoline,
  type Operation,
  runOperation,
  TRAMPOLINES_BY_ROLE,
  TRANSIENT_TRAMPOLINES,
} from './container-trampolines.ts'
import { needsTrampoline } from './references.ts'
import { createResultError, toPointer } from './results.ts'
import { hasFailed } from './trampolines.ts'

/** Wraps the functions of `zlist`, `zlistx`, `zhash` and `zhashx`, so that they can call JavaScript. */

const ROLES_BY_SETTER: Readonly<Record<string, Role>> = {
  zlist_comparefn: 'comparator',
  zlistx_set_comparator: 'comparator',
  zlistx_set_destructor: 'destructor',
  zlistx_set_duplicator: 'duplicator',
  zhashx_set_destructor: 'destructor',
  zhashx_set_duplicator: 'duplicator',
  zhashx_set_key_destructor: 'keyDestructor',
  zhashx_set_key_duplicator: 'keyDuplicator',
  zhashx_set_key_comparator: 'keyComparator',
  zhashx_set_key_hasher: 'hasher',
}
/** The functions whose result inherits the callbacks of the source container. */
const COPY_FUNCTIONS = /^(zlistx?_dup|zhashx_(dup|keys|values))$/
const LIST_INSERTIONS = /^zlistx_(add_start|add_end|insert)$/
const CREATE_FUNCTIONS = /_(new|unpack|unpack_own|dup|dup_v2|keys|values)$/

/** Wraps a function of a container, or `zconfig_execute`. */
export function withContainerCallbacks(name: string, call: Callable): Callable {
  const role = ROLES_BY_SETTER[name]
  if (role) return wrapCallbackSetter(role, call)
  if (name.endsWith('_autofree')) return wrapAutofree(call)
  if (LIST_INSERTIONS.test(name)) return wrapOperation(name, wrapListInsertion(call))
  const wrapped = wrapOperation(name, name.endsWith('_freefn') ? wrapFreeFunctionSetter(name, call) : call)
  if (name.endsWith('_destroy')) return wrapDestroy(wrapped)
  return CREATE_FUNCTIONS.test(name) ? wrapCreate(name, wrapped) : wrapped
}

function toAddress(role: Role, callback: unknown): unknown {
  return needsTrampoline(callback) ? TRAMPOLINES_BY_ROLE[role](callback) : callback
}

function wrapCallbackSetter(role: Role, call: Callable): Callable {
  return (self, callback) => {
    call(self, toAddress(role, callback))
    getOrCreateContainer(self).functions[role] = callback ?? null
  }
}

function wrapAutofree(call: Callable): Callable {
  return (self) => {
    call(self)
    getOrCreateContainer(self).isAutofree = true
  }
}

/**
 * Wraps an insertion into a list, so that a JavaScript duplicator is called before the C function instead of
 * from it. If the worker were terminated while C called the duplicator, C would get no copy, and would abort
 * the process.
 */
function wrapListInsertion(call: Callable): Callable {
  return (self, item, ...rest) => {
    const duplicator = findContainer(self)?.functions.duplicator
    if (!needsTrampoline(duplicator)) return call(self, item, ...rest)
    const copy = toPointer('duplicator', duplicator(ArrayBuffer.isView(item) ? koffi.address(item) : item))
    if (copy === null) throw createResultError('duplicator', 'a C pointer', copy)
    native.zlistx_set_duplicator(self, null)
    try {
      return call(self, copy, ...rest)
    } finally {
      native.zlistx_set_duplicator(self, TRAMPOLINES_BY_ROLE.duplicator(duplicator))
    }
  }
}

function wrapFreeFunctionSetter(name: string, call: Callable): Callable {
  return (self, key, callback, ...rest) => {
    const isJavaScriptCallback = needsTrampoline(callback)
    if (name === 'zlist_freefn') forgetPoppedItems(self)

    const item = call(
      self,
      key,
      isJavaScriptCallback ? freeTrampoline(callback) : callback,
      ...rest,
    ) as Pointer | null

    if (isJavaScriptCallback)
      getOrCreateContainer(self).freeFunctions.set(item, name === 'zlist_freefn' ? null : key, callback)
    else if (callback && item && isLiteral(item)) {
      call(self, key, null, ...rest)
      throw invalidValue('item', 'is a string constant, which cannot be freed. Store the result of C.strdup')
    }
    return item
  }
}

/**
 * A list may have two recorded free functions per item, plus this number. Above that, the functions of popped
 * items are dropped.
 */
const MAX_POPPED_COUNT = 64

/**
 * Drops the free functions of items that are no longer in the list. This cannot be done in `zlist_pop`,
 * because the list may contain the same item more than once.
 */
function forgetPoppedItems(list: Pointer<'zlist_t'>): void {
  const freeFunctions = findContainer(list)?.freeFunctions
  if (!freeFunctions || freeFunctions.size <= 2 * native.zlist_size(list) + MAX_POPPED_COUNT) return
  // Walking a copy leaves the list's cursor unchanged
  const copy = native.zlist_dup(list) as Pointer<'zlist_t'>
  const items = new Set<Pointer | null>()
  for (let item = native.zlist_first(copy); item; item = native.zlist_next(copy)) items.add(item)
  native.zlist_destroy([copy])
  freeFunctions.retain(items)
}

function wrapDestroy(call: Callable): Callable {
  return (ref) => {
    const self: unknown = ref[0]
    try {
      return call(ref)
    } finally {
      forgetContainer(self)
    }
  }
}

function wrapCreate(name: string, call: Callable): Callable {
  const copies = COPY_FUNCTIONS.test(name)
  return (...args) => {
    const result = call(...args) as Pointer | null
    // C code may have destroyed an earlier container at this address
    forgetContainer(result)
    const source = copies ? findContainer(args[0]) : undefined
    if (result && source) {
      Object.assign(getOrCreateContainer(result).functions, source.functions)
      getOrCreateContainer(result).isAutofree = source.isAutofree
    }
    return result
  }
}

function wrapOperation(name: string, call: Callable): Callable {
  const transient = TRANSIENT_TRAMPOLINES[name]
  const destroys = name.endsWith('_destroy')
  const updates = name.endsWith('_update')

  return (...args) => {
    const container = findContainer(destroys ? args[0][0] : args[0])
    const callback = transient && needsTrampoline(args[1]) ? args[1] : null
    if (!container && !callback) return call(...args)

    if (callback) args[1] = transient?.()
    const key: unknown = args[1]
    const operation: Operation = {
      name,
      container,
      key,
      callback,
      freedBy: null,
      uncopiedCount: 0,
      hasUncopiedKey: false,
      hasUncopiedItem: false,
    }

    return runOperation(operation, () => {
      const result: unknown = call(...args)
      if (updates) keepFreeFunction(operation, args[0], args[1])
      if (hasFailed()) discardResult(operation, args, result as Pointer)
      return result
    })
  }
}

/** Assigns the old item's free function to the new item after an update, as CZMQ does. */
function keepFreeFunction({ name, container, freedBy }: Operation, self: Pointer, key: string): void {
  if (!freedBy) return
  const item =
    name === 'zhash_update' ? native.zhash_lookup(cast(self), key) : native.zhashx_lookup(cast(self), key)
  container?.freeFunctions.set(item, key, freedBy)
}

/**
 * Cleans up after a callback has thrown during a container function. It removes or destroys whatever the
 * function has stored or created, because the caller gets the exception instead of the result.
 */
function discardResult(operation: Operation, [self, key, newKey]: Pointer[], result: Pointer): void {
  const { name, uncopiedCount, hasUncopiedKey } = operation
  if (/^(zlistx_dup|zhashx_keys|zhashx_values)$/.test(name)) destroyList(cast(result), uncopiedCount)
  else if (/^zhashx_(insert|update|rename)$/.test(name))
    deleteUncopied(operation, cast(self as Pointer), (name === 'zhashx_rename' ? newKey : key) as Pointer)
  else if (name === 'zhashx_pack_own') native.zframe_destroy([cast(result)])
  else if (name === 'zhashx_dup' && result) {
    if (hasUncopiedKey) native.zhashx_set_key_destructor(cast(result), null)
    native.zhashx_destroy([cast(result)])
  }
}

function destroyList(list: Pointer<'zlistx_t'>, uncopiedCount: number): void {
  for (let count = 0; count < uncopiedCount; count++) {
    native.zlistx_last(list)
    native.zlistx_detach_cur(list)
  }
  native.zlistx_destroy([list])
}

function deleteUncopied(operation: Operation, table: Pointer<'zhashx_t'>, key: Pointer): void {
  const { container, hasUncopiedKey, hasUncopiedItem } = operation
  if (!container || !(hasUncopiedKey || hasUncopiedItem)) return
  const { keyDestructor = library().address('zstr_free') } = container.functions
  if (hasUncopiedKey) native.zhashx_set_key_destructor(table, null)
  // Deleting needs the key comparator, which the failed operation no longer calls. So start a new operation
  try {
    runOperation({ ...operation }, () => native.zhashx_delete(table, key))
  } finally {
    if (hasUncopiedKey)
      native.zhashx_set_key_destructor(table, toAddress('keyDestructor', keyDestructor) as Pointer)
  }
}
