import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads'
import type { Callable } from '../binding/declaration.ts'
import { allocate } from '../binding/memory.ts'
import { addon } from '../library/addon.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import { threadKeys } from '../system/thread-keys.ts'
import type { Pointer } from '../types.ts'

/**
 * A terminated worker runs no more JavaScript, so its sockets would stay open and their context could never
 * end. A thread-specific key solves this: its value is a `zhash` of cleanup steps, and its destructor is
 * `zhash_destroy`, which calls a C function for each entry when the thread ends.
 */

interface Calls {
  newTable: Callable
  insert: Callable
  setFunction: Callable
  remove: Callable
  newList: Callable
  append: Callable
  setItemFunction: Callable
  purgeList: Callable
  destroyList: Callable
  sizeOfList: Callable
}

/**
 * The name of the shared memory in which the first thread stores the key. Threads share one key, because a
 * process has only 1024.
 */
const SHARED = 'czmq:thread-end'
const shared = find()
let calls: Calls | undefined
let table: Pointer | undefined

/** Returns the shared memory for the key, and creates it unless it was inherited. */
function find(): Int32Array {
  const inherited = getEnvironmentData(SHARED)
  const memory = inherited instanceof SharedArrayBuffer ? inherited : new SharedArrayBuffer(8)
  if (memory !== inherited) setEnvironmentData(SHARED, memory as never)
  return new Int32Array(memory)
}

function bound(): Calls {
  const { handle } = library()
  calls ??= {
    newTable: handle.func('void *zhash_new()'),
    insert: handle.func('int zhash_insert(void *, str, void *)'),
    setFunction: handle.func('void *zhash_freefn(void *, str, void *)'),
    remove: handle.func('void zhash_delete(void *, str)'),
    newList: handle.func('void *zlist_new()'),
    append: handle.func('int zlist_append(void *, void *)'),
    setItemFunction: handle.func('void *zlist_freefn(void *, void *, void *, bool)'),
    purgeList: handle.func('void zlist_purge(void *)'),
    destroyList: handle.func('void zlist_destroy(void *)'),
    sizeOfList: handle.func('size_t zlist_size(void *)'),
  }
  return calls
}

/**
 * Returns the process's key plus 1; 0 if no key is left. If two threads create a key at once, both use the
 * first.
 */
function sharedKey(): number {
  if (Atomics.load(shared, 0) === 0) {
    const made = threadKeys.create(library().address('zhash_destroy'))
    if (made === null) return 0
    // The key is stored plus 1, so that 0 can mean "no key"
    if (Atomics.compareExchange(shared, 0, 0, made + 1) !== 0) threadKeys.remove(made)
  }
  return Atomics.load(shared, 0)
}

/** Returns this thread's cleanup table, and registers it on first use; null if that fails. */
function ownTable(): Pointer | null {
  if (table) return table
  const key = sharedKey()
  if (key === 0) return null
  const made = bound().newTable() as Pointer
  const cell = allocate(8)
  koffi.encode(cell, 'void *', made)
  if (!threadKeys.set(key - 1, cell)) return null
  table = made
  return table
}

/**
 * Binds in advance the C functions for {@link closeDescriptorAtThreadEnd}. Terminating a worker while it
 * binds a function aborts the process.
 */
export function bindThreadEnd(): void {
  if (!isMainThread) ownTable()
}

/** In a worker, arranges for the C function `name` to be called with `value` when the thread ends. */
function atThreadEnd(name: string, value: Pointer): void {
  if (isMainThread) return
  const own = ownTable()
  if (!own) return
  bound().insert(own, entry(name, value), value)
  bound().setFunction(own, entry(name, value), library().address(name))
}

function entry(name: string, value: Pointer): string {
  return `${name} ${value}`
}

/** For each socket, its key in the cleanup table, and its list of cleanup steps if it has a poller. */
const sockets = new Map<Pointer, { key: string; list: Pointer | null }>()
/** Unused cells for list pointers, kept for reuse. */
const spare: Pointer[] = []

/**
 * In a worker, arranges for the socket to be closed when the thread ends. Until then, only {@link closeEarly}
 * may close it.
 *
 * @param poller - The `void **` of a poller that contains the socket. The poller is destroyed first.
 */
export function closeAtThreadEnd(socket: Pointer, poller?: Pointer): void {
  const keeper = isMainThread ? null : addon()
  if (keeper) {
    keeper.keepSocket(socket, poller ?? null)
    return
  }
  if (poller === undefined) {
    atThreadEnd('zmq_close', socket)
    if (table) sockets.set(socket, { key: entry('zmq_close', socket), list: null })
    return
  }
  if (isMainThread) return
  const list = cellOf(inOrder(['zmq_poller_destroy', poller], ['zmq_close', socket]))
  atThreadEnd('zlist_destroy', list)
  if (table) sockets.set(socket, { key: entry('zlist_destroy', list), list })
}

/**
 * Returns a `zlist_t *` that makes these calls in order when it is emptied. A hash table would not keep the
 * order.
 */
function inOrder(...calls: [name: string, value: Pointer][]): Pointer {
  const { newList, append, setItemFunction } = bound()
  const list = newList() as Pointer
  for (const [name, value] of calls) {
    append(list, value)
    setItemFunction(list, value, library().address(name), true)
  }
  return list
}

/** A `zlist_t **`. */
function cellOf(list: Pointer): Pointer {
  const cell = spare.pop() ?? allocate(8)
  koffi.encode(cell, 'void *', list)
  return cell
}

/**
 * Closes a socket that was passed to {@link closeAtThreadEnd}; returns false for any other socket. A single C
 * call closes and unregisters it, because a worker can be terminated between two calls.
 */
export function closeEarly(socket: Pointer): boolean {
  const found = sockets.get(socket)
  if (!table || !found) return false
  sockets.delete(socket)
  bound().remove(table, found.key)
  if (found.list) spare.push(found.list)
  return true
}

/** In a worker, arranges for the ZeroMQ context to be shut down when the thread ends. */
export function shutDownAtThreadEnd(context: Pointer): void {
  atThreadEnd('zmq_ctx_shutdown', context)
}

/** Shuts down a context that was passed to {@link shutDownAtThreadEnd}. It may then be terminated. */
export function shutDownEarly(context: Pointer): void {
  if (table) bound().remove(table, entry('zmq_ctx_shutdown', context))
}

/** In a worker, arranges for the descriptor to be closed when the thread ends. */
export function closeDescriptorAtThreadEnd(descriptor: number): void {
  atThreadEnd('close', BigInt(descriptor) as unknown as Pointer)
}

/**
 * A socket that this thread owns and another thread uses. Either thread may close it; the second attempt does
 * nothing.
 */
export interface Lent {
  readonly socket: Pointer
  /**
   * A `zlist_t *` that contains the socket while it is open. A single C call removes and closes the socket.
   */
  readonly list: Pointer
  /** A `zlist_t **` that points to `list`. */
  readonly cell: Pointer
}

/** Lends a socket to a thread that will end first. The socket is closed when the lending thread ends. */
export function lend(socket: Pointer): Lent {
  const list = inOrder(['zmq_close', socket])
  const cell = cellOf(list)
  atThreadEnd('zlist_destroy', cell)
  return { socket, list, cell }
}

/** Whether a lent socket is still open. */
export function isLent({ list }: Lent): boolean {
  return Number(bound().sizeOfList(list)) > 0
}

/** Closes a socket that was lent to this thread. Further calls do nothing. */
export function closeLent({ list }: Lent): void {
  bound().purgeList(list)
}

/** Closes a socket that this thread has lent, if it is still open. The other thread must not use it any more. */
export function takeBack({ cell }: Lent): void {
  if (table) bound().remove(table, entry('zlist_destroy', cell))
  else bound().destroyList(cell)
  spare.push(cell)
}

/**
 * Binds in advance the C functions for closing, because a thread that is being terminated must not bind any.
 */
export function bindClosing(): void {
  bound()
}
