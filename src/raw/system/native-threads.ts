import { platform } from '../../common/platform.ts'
import { bindLazily } from '../binding/lazy.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'
import { bindObservedCalls, createObservedCall, type ObservedCall } from './observed-call.ts'
import { windowsThreads } from './windows-threads.ts'

/**
 * Enough for a `pthread_attr_t` and a `pthread_t` on every platform (56 and 8 bytes on Linux x64, 64 on
 * macOS).
 */
const PTHREAD_BYTES = 128
const { PTHREAD_CREATE_DETACHED, PTHREAD_CREATE_JOINABLE } = platform.constants

const hasTimedJoin = platform.isLinux || platform.isWindows
/**
 * For each joinable thread, the call that it runs, in a form that can be waited for with a timeout. Used only
 * on systems whose `pthread_join` has no variant with a timeout.
 */
const observedCalls = new Map<bigint, ObservedCall>()

const getFunctions = bindLazily({
  initialise: 'int pthread_attr_init(void *)',
  setDetachState: 'int pthread_attr_setdetachstate(void *, int)',
  destroy: 'int pthread_attr_destroy(void *)',
  create: 'int pthread_create(void *, void *, void *, void *)',
  join: 'int pthread_join(size_t, void *)',
})

/**
 * Calls the C function `name` with one pointer argument on a new, detached thread. Neither the event loop,
 * libuv's thread pool nor process exit waits for it. Returns false if no thread can start.
 */
export function runDetached(name: string, argument: Pointer): boolean {
  const thread = start(name, argument, PTHREAD_CREATE_DETACHED)
  if (thread !== null && platform.isWindows) windowsThreads().detach(thread)
  return thread !== null
}

/** Waits up to `milliseconds` for a thread to end. Returns false on timeout. */
export function joinWithin(thread: bigint, milliseconds: number): boolean {
  if (platform.isWindows) return windowsThreads().join(thread, milliseconds)
  const call = observedCalls.get(thread)
  if (!call) return getTimedJoin()(thread, milliseconds)
  if (!call.returnsWithin(milliseconds)) return false
  join(thread)
  return true
}

type TimedJoin = (thread: bigint, milliseconds: number) => boolean
let cachedTimedJoin: TimedJoin | undefined

function getTimedJoin(): TimedJoin {
  cachedTimedJoin ??= bindMonotonicJoin() ?? bindRealtimeJoin()
  return cachedTimedJoin
}

/**
 * Binds in advance the C functions that this thread needs at exit. In a worker that is being terminated,
 * binding fails or aborts the process.
 */
export function bindThreads(): void {
  if (platform.isWindows) windowsThreads()
  else getFunctions()
  if (platform.isLinux) getTimedJoin()
  if (!hasTimedJoin) bindObservedCalls()
}

const CLOCK_MONOTONIC = 1

/** Binds a timed join that uses the monotonic clock; null with musl, or with glibc before 2.31. */
function bindMonotonicJoin(): TimedJoin | null {
  try {
    const { handle } = library()
    const call = handle.func('int pthread_clockjoin_np(size_t, void *, int, void *)')
    // The deadline must be on CLOCK_MONOTONIC. `process.hrtime` uses that clock in Node, but not in other
    // runtimes
    const time = handle.func('int clock_gettime(int, void *)')

    return (thread, milliseconds) => {
      const at = new BigInt64Array(2)
      time(CLOCK_MONOTONIC, at)
      const [seconds = 0n, nanoseconds = 0n] = at
      const now = Number(seconds) * 1000 + Math.floor(Number(nanoseconds) / 1e6)
      return call(thread, null, CLOCK_MONOTONIC, toTimespec(now + milliseconds)) === 0
    }
  } catch {
    return null
  }
}

/**
 * Binds a timed join that uses the system time. If the time is set back during a wait, the wait takes that
 * much longer.
 */
function bindRealtimeJoin(): TimedJoin {
  const call = library().handle.func('int pthread_timedjoin_np(size_t, void *, void *)')
  return (thread, milliseconds) => call(thread, null, toTimespec(Date.now() + milliseconds)) === 0
}

/** Converts milliseconds to a `struct timespec`. */
function toTimespec(at: number): BigInt64Array {
  return BigInt64Array.of(BigInt(Math.floor(at / 1000)), BigInt(at % 1000) * 1_000_000n)
}

/** Like {@link runDetached}, but returns the thread, which the caller must {@link join}. */
export function runJoinable(
  name: string,
  argument: Pointer,
  startThread = (called: string, value: Pointer): bigint | null =>
    start(called, value, PTHREAD_CREATE_JOINABLE),
): bigint | null {
  if (hasTimedJoin) return startThread(name, argument)
  const call = createObservedCall(name, argument)
  const thread = startThread(call.name, call.argument)
  if (thread === null) call.destroy()
  else observedCalls.set(thread, call)
  return thread
}

/** Waits until the thread has ended. */
export function join(thread: bigint): void {
  if (platform.isWindows) windowsThreads().join(thread)
  else getFunctions().join(thread, null)
  observedCalls.get(thread)?.destroy()
  observedCalls.delete(thread)
}

function start(name: string, argument: Pointer, detachState: number): bigint | null {
  if (platform.isWindows) return windowsThreads().start(library().address(name), argument)
  const { initialise, setDetachState, destroy, create } = getFunctions()
  const attributes = Buffer.alloc(PTHREAD_BYTES)
  const thread = new BigUint64Array(PTHREAD_BYTES / 8)
  initialise(attributes)
  setDetachState(attributes, detachState)
  const failed = create(thread, attributes, library().address(name), argument) !== 0
  destroy(attributes)
  return failed ? null : (thread[0] ?? null)
}
