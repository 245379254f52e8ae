import { constants as system } from 'node:os'
import { DONTWAIT } from '../generated/constants.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import type { Callable } from './declaration.ts'

/**
 * Retries non-blocking libzmq calls that a signal has interrupted. io/interruptible.ts handles blocking
 * calls, and `addon_was_interrupted` handles the addon's own calls.
 *
 * libzmq starts each call by processing the socket's pending commands. If a signal interrupts that step, the
 * call fails with `EINTR`; under a profiler, this affects about one call in a hundred. The failed call has
 * transferred nothing. But it may have consumed the notification that a message is ready, and the socket's
 * descriptor will not signal that message again. Without a retry, the message could stay unread.
 */

/** Wraps a non-blocking function so that it is retried after `EINTR`. */
export function retryOnEintr(call: Callable): Callable {
  return (...args) => {
    for (;;) {
      const result: unknown = call(...args)
      if ((result !== -1 && result !== null) || lastErrno() !== system.errno.EINTR) return result
      // Clear errno, so that a stale EINTR cannot hide another cause of failure
      setErrno(0)
    }
  }
}

/** Like {@link retryOnEintr}, but only for calls whose last argument makes them non-blocking. */
function retryIfNonBlocking(call: Callable, isNonBlocking: (last: number) => boolean): Callable {
  const callWithRetry = retryOnEintr(call)
  return (...args) => {
    const result: unknown = call(...args)
    if (result !== -1 || lastErrno() !== system.errno.EINTR || !isNonBlocking(args.at(-1) as number))
      return result
    setErrno(0)
    return callWithRetry(...args)
  }
}

/**
 * The functions that never block, in addition to `…_recv_nowait`. This is a list rather than a regular
 * expression, which would add 0.5 ms to startup.
 */
const NON_BLOCKING_FUNCTIONS = [
  'zmq_bind',
  'zmq_unbind',
  'zmq_connect',
  'zmq_disconnect',
  'zmq_getsockopt',
  'zmq_socket_monitor',
  'zsock_bind',
  'zsock_unbind',
  'zsock_connect',
  'zsock_disconnect',
]
/** Functions that block unless their last argument, the flags, includes `ZMQ_DONTWAIT`. */
const FUNCTIONS_WITH_FLAGS = [
  'zmq_send',
  'zmq_recv',
  'zmq_msg_send',
  'zmq_msg_recv',
  'zmq_send_const',
  'zmq_sendmsg',
  'zmq_recvmsg',
]
/** Functions that block unless their last argument, the timeout, is 0. */
const FUNCTIONS_WITH_TIMEOUT = ['zmq_poll', 'zmq_poller_wait', 'zmq_poller_wait_all']

/**
 * Wraps the libczmq or libzmq function with this name so that its non-blocking calls are retried after
 * `EINTR`.
 */
export function withEintrRetry(name: string, call: Callable): Callable {
  if (NON_BLOCKING_FUNCTIONS.includes(name) || name.endsWith('_recv_nowait')) return retryOnEintr(call)
  if (FUNCTIONS_WITH_FLAGS.includes(name))
    return retryIfNonBlocking(call, (flags) => (flags & DONTWAIT) !== 0)
  if (FUNCTIONS_WITH_TIMEOUT.includes(name)) return retryIfNonBlocking(call, (timeout) => timeout === 0)
  return call
}
