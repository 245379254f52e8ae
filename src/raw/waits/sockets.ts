import { constants as system } from 'node:os'
import type { Callable } from '../binding/declaration.ts'
import { native } from '../binding/native.ts'
import * as zmq from '../generated/constants.ts'
import { callInSlices, isInterruptible, shouldRetry, timeoutOf, wouldBlock } from '../io/interruptible.ts'
import { poll } from '../io/poll.ts'
import { typeOf } from '../io/socket-state.ts'
import { lastErrno, setErrno } from '../library/errno.ts'
import type { Pointer } from '../types.ts'
import { waitAsInC } from './timeouts.ts'

/**
 * The functions of `C` that wait for one socket. All of them can be repeated after a failure, because only
 * the first frame of a message waits.
 */

type Wrap = (call: Callable) => Callable
/** Makes a blocking call in time slices, or again after a signal. `option` is `RCVTIMEO` or `SNDTIMEO`. */
type Wait = (attempt: () => unknown, socket: Pointer, option: number) => unknown

/** The types whose receive functions can fail at once, although a poll would wait. */
const FAILING_RECEIVERS: readonly number[] = [zmq.REQ, zmq.REP, zmq.PUB, zmq.PUSH, zmq.RADIO, zmq.SCATTER, -1]

/** Waits until a message has arrived, and then calls once. */
const pollFirst: Wait = (attempt, socket, option) => {
  if (FAILING_RECEIVERS.includes(typeOf(socket))) return callInSlices(attempt, socket, option)
  const items = [{ socket, fd: 0, events: zmq.POLLIN, revents: 0 }]
  const wait = (slice: number) => poll(items, slice)
  const ready = waitAsInC(timeoutOf(socket, option), wait, (count) => count === 0)
  if (ready > 0) return attempt()
  if (ready === 0 && lastErrno() !== system.errno.EINTR) setErrno(system.errno.EAGAIN)
  return -1
}

function waiting(socketAt: number, option: number, wait: Wait = callInSlices): Wrap {
  return (call) => {
    const slowly = (args: unknown[]) => {
      const socket = native.zsock_resolve(args[socketAt] as Pointer)
      return socket ? wait(() => call(...args), socket, option) : call(...args)
    }
    if (!isInterruptible) return (...args) => slowly(args)
    return (...args) => {
      const result: unknown = call(...args)
      return shouldRetry(result) ? slowly(args) : result
    }
  }
}

const receiver = waiting(0, zmq.RCVTIMEO)

/**
 * For functions that also fail after they have received a message, such as a signal. errno is then left over
 * from earlier calls, so it cannot show whether the call may be repeated.
 */
const parsingReceiver: Wrap = (call) =>
  waiting(
    0,
    zmq.RCVTIMEO,
    pollFirst,
  )((...args) => {
    setErrno(0)
    return call(...args)
  })

/** For libzmq's receive functions. A first attempt without waiting is faster than a time slice. */
function flagReceiver(socketAt: number): Wrap {
  return (call) => {
    const blocking = waiting(socketAt, zmq.RCVTIMEO)(call)
    if (isInterruptible) return blocking
    return (...args) => {
      const last = args.length - 1
      const flags = Number(args[last])
      args[last] = flags | zmq.DONTWAIT
      const result: unknown = call(...args)
      if (flags & zmq.DONTWAIT || !wouldBlock(result)) return result
      args[last] = flags
      return blocking(...args)
    }
  }
}

/** For send functions whose last argument has flags, of which `dontwait` makes the call non-blocking. */
function flagSender(socketAt: number, dontwait: number): Wrap {
  return (call) => {
    const blocking = waiting(socketAt, zmq.SNDTIMEO)(call)
    return (...args) => {
      if ((Number(args[args.length - 1]) & dontwait) === 0) return blocking(...args)
      for (;;) {
        const result: unknown = call(...args)
        if (!shouldRetry(result)) return result
      }
    }
  }
}

const ZFRAME_DONTWAIT = 4

const NAMES_BY_WRAP: readonly [Wrap, string][] = [
  [receiver, 'zstr_recv zstr_recv_compress zframe_recv zmsg_recv zactor_recv zsock_wait zsocket_wait'],
  [parsingReceiver, 'zstr_recvx zsock_recv zsock_vrecv zsock_brecv'],
  [flagReceiver(0), 'zmq_recv zmq_recvmsg zmq_recviov'],
  [flagReceiver(1), 'zmq_msg_recv'],
  [waiting(0, zmq.SNDTIMEO), 'zstr_send zstr_sendm zstr_sendf zstr_sendfm zstr_sendx zactor_send'],
  [waiting(0, zmq.SNDTIMEO), 'zstr_send_compress zstr_sendm_compress'],
  [waiting(0, zmq.SNDTIMEO), 'zsock_send zsock_vsend zsock_bsend zsock_signal zsocket_signal'],
  [waiting(1, zmq.SNDTIMEO), 'zmsg_send zmsg_sendm'],
  [flagSender(0, zmq.DONTWAIT), 'zmq_send zmq_send_const zmq_sendmsg zmq_sendiov'],
  [flagSender(1, zmq.DONTWAIT), 'zmq_msg_send'],
  [flagSender(0, ZFRAME_DONTWAIT), 'zsocket_sendmem'],
  [flagSender(1, ZFRAME_DONTWAIT), 'zframe_send'],
]

/** The wrappers, by the name of the function. */
export const SOCKET_WAITS: Readonly<Record<string, Wrap>> = Object.fromEntries(
  NAMES_BY_WRAP.flatMap(([wrap, names]) => names.split(' ').map((name) => [name, wrap])),
)
