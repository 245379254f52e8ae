import { constants as system } from 'node:os'
import { isMainThread } from 'node:worker_threads'
import { platform } from '../../common/platform.ts'
import { monotonicTime } from '../../common/timers.ts'
import type { Callable } from '../binding/declaration.ts'
import { retryOnEintr } from '../binding/eintr.ts'
import { DONTWAIT } from '../generated/constants.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'
import { isCtrlCPending, isSignalled } from './signals.ts'

/**
 * Blocking calls in Worker threads. Node ends a Worker (`worker.terminate()`, `process.exit()` of the main thread)
 * only between two steps of JavaScript and waits for that, so a Worker blocked in C would hang the whole process.
 * There every wait is cut into slices. The main thread needs none: a signal interrupts its calls. On Windows nothing
 * does, so there it waits in slices too, and checks for Ctrl-C between them.
 *
 * Signals also interrupt calls when nobody listens to them: those of a profiler, a thousand in a second, and that of a child
 * which has ended. Then a call goes on. Its time begins anew with the first of them, because to look at the clock before
 * each call would take as long as to receive a message.
 */

/** Milliseconds until a blocked Worker notices that it shall end. */
export const SLICE = 50
/** Whether this thread may wait in one call of C, because a signal interrupts it. */
export const isInterruptible: boolean = isMainThread && !platform.isWindows
const LONGEST = isInterruptible ? Number.POSITIVE_INFINITY : SLICE
const { EAGAIN, EINTR } = system.errno

interface Options {
  get: Callable
  set: Callable
}

let options: Options | undefined

function bound(): Options {
  const { handle } = library()
  options ??= {
    get: retryOnEintr(
      handle.func('int zmq_getsockopt(void * s, int option, void * value, void * size)') as Callable,
    ),
    set: handle.func('int zmq_setsockopt(void * s, int option, void * value, size_t size)'),
  }
  return options
}

/** Binds what waits need: koffi ends the process when it binds a function while a Worker is being terminated. */
export function bindPatience(): void {
  bound()
}

/**
 * Makes a function of libzmq patient, whose last argument are flags.
 *
 * @param socketAt - Which argument is the socket.
 * @param option - Its timeout: `RCVTIMEO` or `SNDTIMEO`.
 */
export function interruptible(call: Callable, socketAt: number, option: number): Callable {
  const now = retryOnEintr(call)
  const isToWait = isInterruptible ? goesOn : wouldBlock
  return (...args) => {
    const flags = args.at(-1) as number
    if (flags & DONTWAIT) return now(...args)
    const result: unknown = isInterruptible ? call(...args) : now(...args.slice(0, -1), flags | DONTWAIT)
    return isToWait(result) ? sliced(() => call(...args), args[socketAt] as Pointer, option) : result
  }
}

/**
 * Makes one call patient that takes no flags. It fails with -1 or NULL.
 *
 * @param option - The socket's timeout: `RCVTIMEO` or `SNDTIMEO`.
 */
export function callInterruptibly<Result>(call: () => Result, socket: Pointer, option: number): Result {
  if (!isInterruptible) return sliced(call, socket, option)
  const result = call()
  return goesOn(result) ? sliced(call, socket, option) : result
}

/**
 * Makes a wait patient whose time is an argument.
 *
 * @param milliseconds - The whole time; -1 waits for ever.
 * @param wait - Waits so many milliseconds.
 * @param isNothing - Whether its time is over without anything.
 */
export function waitPatiently<Result>(
  milliseconds: number,
  wait: (milliseconds: number) => Result,
  isNothing: (result: Result) => boolean,
): Result {
  if (isInterruptible) {
    // What only finds nothing leaves errno as it was
    setErrno(0)
    const result = wait(milliseconds)
    if (!goesOn(result)) return result
  }
  const deadline = deadlineIn(milliseconds)
  let result: Result
  do {
    result = wait(sliceUntil(deadline))
  } while (goesOn(result) || (!isInterruptible && isNothing(result) && mayWaitUntil(deadline)))
  return result
}

/** Whether another slice follows. After Ctrl-C none does, and errno is EINTR. */
function mayWaitUntil(deadline: number): boolean {
  if (!isCtrlCPending()) return monotonicTime() < deadline
  setErrno(EINTR)
  return false
}

function deadlineIn(milliseconds: number): number {
  return milliseconds < 0 ? Number.POSITIVE_INFINITY : monotonicTime() + milliseconds
}

/** How long to wait at once; -1 for ever. */
function sliceUntil(deadline: number): number {
  const slice = Math.min(LONGEST, deadline - monotonicTime())
  return slice === Number.POSITIVE_INFINITY ? -1 : Math.ceil(Math.max(0, slice))
}

function wouldBlock(result: unknown): boolean {
  return (result === -1 || result === null) && lastErrno() === EAGAIN
}

/** Whether a call has failed only because of a signal that nobody listens to. */
function goesOn(result: unknown): boolean {
  if ((result !== -1 && result !== null && result !== false) || lastErrno() !== EINTR) return false
  const signalled = isSignalled()
  setErrno(signalled ? EINTR : 0)
  return !signalled
}

/** Lets libzmq wait itself, with a short timeout again and again, until the socket's own one is over. */
function sliced<Result>(attempt: () => Result, socket: Pointer, option: number): Result {
  const timeout = timeoutOf(socket, option)
  const deadline = deadlineIn(timeout)
  let result: Result
  do {
    setTimeoutOf(socket, option, sliceUntil(deadline))
    result = attempt()
  } while (goesOn(result) || (wouldBlock(result) && mayWaitUntil(deadline)))
  const errno = lastErrno()
  setTimeoutOf(socket, option, timeout)
  setErrno(errno)
  return result
}

function timeoutOf(socket: Pointer, option: number): number {
  const value = new Int32Array(1)
  bound().get(socket, option, value, BigUint64Array.of(4n))
  return value[0] ?? -1
}

function setTimeoutOf(socket: Pointer, option: number, value: number): void {
  bound().set(socket, option, Int32Array.of(value), 4)
}
