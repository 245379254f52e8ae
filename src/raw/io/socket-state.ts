import { platform } from '../../common/platform.ts'
import type { Callable } from '../binding/declaration.ts'
import { retryOnEintr } from '../binding/eintr.ts'
import * as zmq from '../generated/constants.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'

/** An `int`, or the beginning of a `SOCKET` of Windows, which is not larger. */
const value = new Int32Array(2)
const size = new BigUint64Array(1)
let getsockopt: Callable | undefined

function integerOption(socket: Pointer, option: number, bytes = 4n): number {
  getsockopt ??= retryOnEintr(
    library().handle.func('int zmq_getsockopt(void *, int, void *, void *)') as Callable,
  )
  size[0] = bytes
  return getsockopt(socket, option, value, size) === 0 ? (value[0] ?? 0) : -1
}

/**
 * `ZMQ_EVENTS`: takes in pending commands and answers `ZMQ_POLLIN` and `ZMQ_POLLOUT`; both when the socket is ending, because
 * the next operation will tell.
 */
export function eventsOf(socket: Pointer): number {
  const events = integerOption(socket, zmq.EVENTS)
  return events < 0 ? zmq.POLLIN | zmq.POLLOUT : events
}

/**
 * Has libzmq process the commands for the socket: peers that have connected or disconnected, and their subscriptions. False when the
 * context was terminated, because then it processes no more.
 */
export function takeCommands(socket: Pointer): boolean {
  return integerOption(socket, zmq.EVENTS) >= 0
}

/** `ZMQ_TYPE`; -1 when the socket is ending. */
export function typeOf(socket: Pointer): number {
  return integerOption(socket, zmq.TYPE)
}

/** `ZMQ_FD`: readable when commands have come for the socket; -1 when it has none. */
export function descriptorOf(socket: Pointer): number {
  return integerOption(socket, zmq.FD, BigInt(platform.descriptorSize))
}
