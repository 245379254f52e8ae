import { errnoName } from '../../common/errors.ts'
import { platform } from '../../common/platform.ts'
import { bindLazily, retrying } from '../binding/lazy.ts'
import * as zmq from '../generated/constants.ts'
import { lastErrno } from '../library/errno.ts'
import type { Pointer } from '../types.ts'

/** Holds an `int`, or a Windows `SOCKET`, whose value fits in the first element. */
const valueBuffer = new Int32Array(2)
const sizeBuffer = new BigUint64Array(1)

/** Both are in one group, so that neither has to be bound during a worker's cleanup. */
const getFunctions = bindLazily({
  disconnect: retrying('int zmq_disconnect(void *, const char *)'),
  getsockopt: retrying('int zmq_getsockopt(void *, int, void *, void *)'),
})

/** Reads a non-negative option; -1 on failure. */
export function readIntegerOption(socket: Pointer, option: number, bytes = 4n): number {
  const { getsockopt } = getFunctions()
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
 *
 * This function calls `zmq_disconnect` with an empty address, because libzmq processes the commands before it
 * rejects the address. Reading `ZMQ_EVENTS` would also process them, but can prefetch a frame.
 */
export function processCommands(socket: Pointer): boolean {
  getFunctions().disconnect(socket, '')
  return errnoName(lastErrno()) !== 'ETERM'
}

/**
 * Like {@link processCommands}, but reads `ZMQ_EVENTS`. libzmq then checks for incoming messages, and while
 * doing so releases the pipes of disconnected peers. Some socket types also prefetch the first frame of the
 * next message.
 */
export function releaseEndedPipes(socket: Pointer): boolean {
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
