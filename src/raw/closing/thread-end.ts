import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads'
import { SharedMemory } from '../../common/shared-memory.ts'
import { bindLazily } from '../binding/lazy.ts'
import { allocate } from '../binding/memory.ts'
import { addon } from '../library/addon.ts'
import { koffi } from '../library/koffi.ts'
import { library } from '../library/library.ts'
import { SocketField } from '../records/socket-record.ts'
import { threadKeys } from '../system/thread-keys.ts'
import type { Pointer } from '../types.ts'

/**
 * Closes a worker's sockets when its thread ends. A terminated worker runs no more JavaScript, so its sockets
 * would otherwise stay open, and their context could never terminate.
 *
 * The cleanup uses thread-specific storage (`pthread_key_create`), whose destructor runs when a thread ends.
 * Each worker stores a `zhash` there, with one entry for each cleanup step. The destructor is
 * `zhash_destroy`, which calls each entry's free function, such as `zmq_close`.
 */

/**
 * The name of the environment data through which workers inherit the thread-specific key. All threads share
 * one key, because a process can have only 1024.
 */
const ENVIRONMENT_KEY = 'czmq:thread-end'
const sharedKeyMemory = inheritOrCreateMemory()
let cachedTable: Pointer | undefined

/** Returns the shared memory for the key, and creates it unless it was inherited. */
function inheritOrCreateMemory(): Int32Array {
  const inherited = getEnvironmentData(ENVIRONMENT_KEY)
  const memory = inherited instanceof SharedMemory ? inherited : new SharedMemory(8)
  if (memory !== inherited) setEnvironmentData(ENVIRONMENT_KEY, memory as never)
  return new Int32Array(memory)
}

const getFunctions = bindLazily({
  newTable: 'void *zhash_new()',
  insert: 'int zhash_insert(void *, str, void *)',
  setDestructor: 'void *zhash_freefn(void *, str, void *)',
  remove: 'void zhash_delete(void *, str)',
  newList: 'void *zlist_new()',
  append: 'int zlist_append(void *, void *)',
  setItemDestructor: 'void *zlist_freefn(void *, void *, void *, bool)',
  purgeList: 'void zlist_purge(void *)',
  destroyList: 'void zlist_destroy(void *)',
  sizeOfList: 'size_t zlist_size(void *)',
})

/**
 * Returns the process's key plus 1; 0 if no key is left. If two threads create a key at once, both use the
 * first.
 */
function getSharedKey(): number {
  if (Atomics.load(sharedKeyMemory, 0) === 0) {
    const made = threadKeys.create(library().address('zhash_destroy'))
    if (made === null) return 0
    // The key is stored plus 1, so that 0 can mean "no key"
    if (Atomics.compareExchange(sharedKeyMemory, 0, 0, made + 1) !== 0) threadKeys.remove(made)
  }
  return Atomics.load(sharedKeyMemory, 0)
}

/** Returns this thread's cleanup table, and registers it on first use; null if that fails. */
function getCleanupTable(): Pointer | null {
  if (cachedTable) return cachedTable
  const key = getSharedKey()
  if (key === 0) return null
  const made = getFunctions().newTable() as Pointer
  const cell = allocate(8)
  koffi.encode(cell, 'void *', made)
  if (!threadKeys.set(key - 1, cell)) return null
  cachedTable = made
  return cachedTable
}

/**
 * Binds in advance the C functions for {@link closeDescriptorAtThreadEnd}. Terminating a worker while it
 * binds a function aborts the process.
 */
export function bindThreadEnd(): void {
  if (!isMainThread) getCleanupTable()
}

/** In a worker, arranges for the C function `name` to be called with `value` when the thread ends. */
function callAtThreadEnd(name: string, value: Pointer): void {
  if (isMainThread) return
  const own = getCleanupTable()
  if (!own) return
  getFunctions().insert(own, tableKey(name, value), value)
  getFunctions().setDestructor(own, tableKey(name, value), library().address(name))
}

function tableKey(name: string, value: Pointer): string {
  return `${name} ${value}`
}

/** For each socket, its key in the cleanup table, and its list of cleanup steps if it has a poller. */
const sockets = new SocketField<{ key: string; list: Pointer | null }>()
/** Unused 8-byte allocations ("cells"), kept for reuse. Each can hold the pointer of one list. */
const spareCells: Pointer[] = []

/**
 * In a worker, arranges for the socket to be closed when the thread ends. Until then, only
 * {@link closeRegisteredSocket} may close it.
 *
 * @param poller - The `void **` of a poller that contains the socket. The poller is destroyed first.
 */
export function closeAtThreadEnd(socket: Pointer, poller?: Pointer): void {
  const workerAddon = isMainThread ? null : addon()
  if (workerAddon) {
    workerAddon.keepSocket(socket, poller ?? 0n)
    return
  }

  if (poller === undefined) {
    callAtThreadEnd('zmq_close', socket)
    if (cachedTable) sockets.set(socket, { key: tableKey('zmq_close', socket), list: null })
    return
  }

  if (isMainThread) return
  const list = storeInCell(newCallList(['zmq_poller_destroy', poller], ['zmq_close', socket]))
  callAtThreadEnd('zlist_destroy', list)
  if (cachedTable) sockets.set(socket, { key: tableKey('zlist_destroy', list), list })
}

/**
 * Returns a `zlist_t *` that makes these calls in order when it is emptied. A hash table would not keep the
 * order.
 */
function newCallList(...calls: [name: string, value: Pointer][]): Pointer {
  const { newList, append, setItemDestructor } = getFunctions()
  const list = newList() as Pointer
  for (const [name, value] of calls) {
    append(list, value)
    setItemDestructor(list, value, library().address(name), true)
  }
  return list
}

/** Stores a list in a cell, and returns the cell as a `zlist_t **`. */
function storeInCell(list: Pointer): Pointer {
  const cell = spareCells.pop() ?? allocate(8)
  koffi.encode(cell, 'void *', list)
  return cell
}

/**
 * Closes a socket that was passed to {@link closeAtThreadEnd}; returns false for any other socket. A single C
 * call closes and unregisters it, because a worker can be terminated between two calls.
 */
export function closeRegisteredSocket(socket: Pointer): boolean {
  const found = sockets.get(socket)
  if (!cachedTable || !found) return false
  getFunctions().remove(cachedTable, found.key)
  if (found.list) spareCells.push(found.list)
  return true
}

/** In a worker, arranges for the ZeroMQ context to be shut down when the thread ends. */
export function shutDownAtThreadEnd(context: Pointer): void {
  callAtThreadEnd('zmq_ctx_shutdown', context)
}

/** Shuts down a context that was passed to {@link shutDownAtThreadEnd}. It may then be terminated. */
export function shutDownRegisteredContext(context: Pointer): void {
  if (cachedTable) getFunctions().remove(cachedTable, tableKey('zmq_ctx_shutdown', context))
}

/** In a worker, arranges for the descriptor to be closed when the thread ends. */
export function closeDescriptorAtThreadEnd(descriptor: number): void {
  callAtThreadEnd('close', BigInt(descriptor) as unknown as Pointer)
}

/**
 * A socket that this thread owns and another thread uses. Either thread may close it; the second attempt does
 * nothing.
 */
export interface LentSocket {
  readonly socket: Pointer
  /**
   * A `zlist_t *` that contains the socket while it is open. A single C call removes and closes the socket.
   */
  readonly list: Pointer
  /** A `zlist_t **` that points to `list`. */
  readonly cell: Pointer
}

/**
 * Prepares a socket from `openSocket` for use by another thread, which must end before this thread does. If
 * the socket is still open when this thread ends, it is closed then.
 */
export function lend(socket: Pointer): LentSocket {
  const list = newCallList(['zmq_close', socket])
  const cell = storeInCell(list)
  const workerAddon = isMainThread ? null : addon()
  if (workerAddon) workerAddon.keepLent(socket, cell)
  else callAtThreadEnd('zlist_destroy', cell)
  return { socket, list, cell }
}

/** Whether a lent socket is still open. */
export function isLentSocketOpen({ list }: LentSocket): boolean {
  return Number(getFunctions().sizeOfList(list)) > 0
}

/** Closes a socket that was lent to this thread. Further calls do nothing. */
export function closeLent({ list }: LentSocket): void {
  getFunctions().purgeList(list)
}

/**
 * Closes a socket that this thread has lent, if it is still open. The other thread must not use it any more.
 */
export function reclaimAndClose({ cell }: LentSocket): void {
  const workerAddon = isMainThread ? null : addon()
  if (workerAddon) workerAddon.closeSocket(cell)
  else if (cachedTable) getFunctions().remove(cachedTable, tableKey('zlist_destroy', cell))
  else getFunctions().destroyList(cell)
  spareCells.push(cell)
}

/**
 * Binds in advance the C functions for closing, because a thread that is being terminated must not bind any.
 */
export function bindClosing(): void {
  getFunctions()
}
