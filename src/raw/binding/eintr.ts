import { constants as system } from 'node:os'
import { DONTWAIT } from '../generated/constants.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import type { Callable } from './declaration.ts'

/**
 * The one place that repeats calls of libzmq which a signal has interrupted, for all calls that do not wait. (Those that wait go on by
 * io/patience.ts, and the addon has `addon_interrupted` for its own.) libzmq first processes the commands for the socket. If a signal
 * interrupts that, the call fails with `EINTR`: under a profiler about once in a hundred calls. It has neither sent nor received anything,
 * but it may have processed the command that reports a message, so that the descriptor does not report it again.
 */

/** Repeats a function that never waits until no signal interrupts it. */
export function retryOnEintr(call: Callable): Callable {
  return (...args) => {
    for (;;) {
      const result: unknown = call(...args)
      if ((result !== -1 && result !== null) || lastErrno() !== system.errno.EINTR) return result
      // It may be from before, and the reason another one
      setErrno(0)
    }
  }
}

/** Repeats a function like {@link retryOnEintr} if its last argument says that it must not wait. */
function unlessItWaits(call: Callable, mustNotWait: (last: number) => boolean): Callable {
  const now = retryOnEintr(call)
  return (...args) => (mustNotWait(args.at(-1) as number) ? now(...args) : call(...args))
}

/** Functions that never wait. */
const NEVER_WAITS = /^(?:zmq|zsock)_(?:(?:un)?bind|(?:dis)?connect|getsockopt|socket_monitor)$|_recv_nowait$/
/** Functions that wait unless their flags, which come last, have `ZMQ_DONTWAIT`. */
const TAKES_FLAGS = /^zmq_(?:(?:msg_)?(?:send|recv)|send_const|sendmsg|recvmsg)$/
/** Functions that wait unless their timeout, which comes last, is 0. */
const TAKES_TIMEOUT = /^zmq_poll(?:er_wait(?:_all)?)?$/

/** The function of libczmq or libzmq with this name, repeated after a signal whenever it does not wait. */
export function uninterrupted(name: string, call: Callable): Callable {
  if (NEVER_WAITS.test(name)) return retryOnEintr(call)
  if (TAKES_FLAGS.test(name)) return unlessItWaits(call, (flags) => (flags & DONTWAIT) !== 0)
  if (TAKES_TIMEOUT.test(name)) return unlessItWaits(call, (timeout) => timeout === 0)
  return call
}
