import { platform } from '../../common/platform.ts'
import type { Callable } from '../binding/declaration.ts'
import { retryOnEintr } from '../binding/eintr.ts'
import * as zmq from '../generated/constants.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'

/** Holds an `int`, or a Windows `SOCKET`, whose value fits in the first element. */
const valueBuffer = new Int32Array(2)
const sizeBuffer = new BigUint64Array(1)
let getsockopt: Callable | undefined

function readIntegerOption(socket: Pointer, option: number, bytes = 4n): number {
  getsockopt ??= retryOnEintr(
    library().handle.func('int zmq_getsockopt(void *, int, void *, void *)') as Callable,
  )
  sizeBuffer[0] = bytes
  return getsockopt(socket, option, valueBuffer, sizeBuffer) === 0 ? (valueBuffer[0] ?? 0) : -1
}

/**
 * Reads `ZMQ_EVENTS`, which also processes pending commands. On failure, as in a terminated context, returns
 * both `ZMQ_POLLIN` and `ZMQ_POLLOUT`, so that the next operation reports the error.
 */
export function eventsOf(socket: Pointer): number {
  const events = readIntegerOption(socket, zmq.EVENTS)
  return events < 0 ? zmq.POLLIN | zmq.POLLOUT : events
}

/**
 * Makes libzmq process the socket's pending commands: connections, disconnections and subscriptions. Returns
 * false if the context was terminated, after which libzmq processes no more commands.
 */
export function processCommands(socket: Pointer): boolean {
  return readIntegerOption(socket, zmq.EVENTS) >= 0
}

/** Reads `ZMQ_TYPE`; -1 if the context was terminated. */
export function typeOf(socket: Pointer): number {
  return readIntegerOption(socket, zmq.TYPE)
}

/**
 * Reads `ZMQ_FD`, which becomes readable when commands arrive for the socket; -1 if the socket has no
 * descriptor.
 */
export function descriptorOf(socket: Pointer): number {
  return readIntegerOption(socket, zmq.FD, BigInt(platform.descriptorSize))
}
