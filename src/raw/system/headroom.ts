import { constants } from 'node:os'
import { isMainThread } from 'node:worker_threads'
import { platform } from '../../common/platform.ts'
import { bindLazily, inProcess } from '../binding/lazy.ts'
import { allocate, free } from '../binding/memory.ts'
import { addon } from '../library/addon.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import type { Pointer } from '../types.ts'
import { join, runJoinable } from './native-threads.ts'

/**
 * libzmq aborts the process if it cannot open a context's descriptors or start its threads
 * (`Too many open files (src/epoll.cpp:65)`). So this module checks first, by opening as many descriptors and
 * starting as many threads.
 */

/**
 * The number of descriptors that a context, its reaper thread and one socket need together. Each of the three
 * has a mailbox, which takes two descriptors on systems without eventfd. The reaper's poll set takes one
 * more.
 */
const CONTEXT_DESCRIPTORS = 7
const IO_THREAD_DESCRIPTORS = 3
/**
 * The descriptors needed to create a context or to bind a socket. When binding, libzmq opens a descriptor to
 * look up interface names, and aborts the process if that fails.
 */
const BIND_DESCRIPTORS = 2
/** Enough for a `pthread_rwlock_t` on every platform (56 bytes on Linux x64, 200 on macOS). */
const RWLOCK_BYTES = 256

const getFunctions = bindLazily(
  {
    pipe: 'int pipe(void *)',
    close: 'int close(int)',
    initialise: 'int pthread_rwlock_init(void *, void *)',
    lock: 'int pthread_rwlock_wrlock(void *)',
    unlock: 'int pthread_rwlock_unlock(void *)',
    destroy: 'int pthread_rwlock_destroy(void *)',
  },
  inProcess,
)

/**
 * Whether a ZeroMQ context with this many I/O threads can start and open one socket. If not, errno is set.
 * Another thread may still use up the resources after the check.
 */
export function hasRoomForContext(iothreads: number): boolean {
  return hasRoom(CONTEXT_DESCRIPTORS + IO_THREAD_DESCRIPTORS * iothreads, iothreads + 1)
}

/** The maximum number of descriptors or threads that the addon can check; see `native/system/headroom.c`. */
const MAX_PROBES = 256

/**
 * Whether this many descriptors can be opened and this many threads started. A worker checks both in a single
 * call to the addon if possible, because it could be terminated between two calls, and would then leak the
 * descriptors. The main thread checks the descriptors before it loads the addon, because loading needs a
 * descriptor too.
 */
function hasRoom(descriptors: number, threads: number): boolean {
  if (platform.isWindows) return true
  const found = isMainThread || Math.max(descriptors, threads) > MAX_PROBES ? null : addon()
  if (found) return checkErrno(found.checkHeadroom(descriptors, threads))
  return canOpenDescriptors(descriptors) && (threads === 0 || canStartThreads(threads))
}

function checkErrno(errno: number): boolean {
  if (errno !== 0) setErrno(errno)
  return errno === 0
}

/**
 * An upper bound for the descriptors and threads that a Node worker needs, expressed as a number of libzmq
 * I/O threads. Without these resources, Node aborts or fails to start the worker.
 */
const WORKER_COST_IN_IO_THREADS = 8

/** Whether a worker thread can start. If not, errno is set. */
export function hasRoomForWorker(): boolean {
  return hasRoomForContext(WORKER_COST_IN_IO_THREADS)
}

/**
 * Whether a few descriptors can be opened. If not, errno is set. Another thread may still use them up after
 * the check.
 */
export function hasSpareDescriptors(): boolean {
  return hasRoom(BIND_DESCRIPTORS, 0)
}

function canOpenDescriptors(count: number): boolean {
  const { pipe, close } = getFunctions()
  const opened: number[] = []
  const pair = new Int32Array(2)
  while (opened.length < count && pipe(pair) === 0) opened.push(...pair)
  const errno = lastErrno()
  for (const each of opened) close(each)
  setErrno(errno)
  return opened.length >= count
}

/** Whether this many threads can exist at once. Each waits for a lock until all have started. */
function canStartThreads(count: number): boolean {
  const found = count > MAX_PROBES ? null : addon()
  if (found) return checkErrno(found.checkHeadroom(0, count))
  const { initialise, lock, unlock, destroy } = getFunctions()
  const memory = allocate(RWLOCK_BYTES)
  initialise(memory, null)
  lock(memory)
  const threads = startThreads(count, memory)
  unlock(memory)
  for (const each of threads) join(each)
  destroy(memory)
  free(memory)
  setErrno(EAGAIN)
  return threads.length === count
}

function startThreads(count: number, memory: Pointer): bigint[] {
  const threads: bigint[] = []
  while (threads.length < count) {
    const thread = runJoinable('pthread_rwlock_rdlock', memory)
    if (thread === null) break
    threads.push(thread)
  }
  return threads
}

/** The error that `pthread_create` returns if there are too many threads. */
const { EAGAIN } = constants.errno
