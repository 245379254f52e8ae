import * as zmq from '../raw/generated/constants.ts'
import { isPatched } from '../raw/io/libzmq-build.ts'
import { readInteger } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * The socket types whose receive queue can fill up. REQ is not one of them, because it queues at most one
 * reply.
 */
const RECEIVING_TYPES: readonly number[] = [
  ...[zmq.PAIR, zmq.SUB, zmq.XSUB, zmq.REP, zmq.DEALER, zmq.ROUTER, zmq.PULL],
  ...[zmq.SERVER, zmq.CLIENT, zmq.DISH, zmq.GATHER, zmq.PEER, zmq.CHANNEL],
]
const TRANSPORTS_WITHOUT_HEARTBEATS = /^(inproc|udp|e?pgm|norm):/

let hasWarned = false

/**
 * Returns a warning if heartbeats can make this socket lose messages; otherwise null. Each thread gets the
 * warning at most once.
 *
 * When the receive queue is full, a libzmq without this project's patches stops reading the connection, and
 * so misses the replies to its heartbeats. It then drops the connection with its unread messages, and may
 * abort. libzmq does not report a full queue, so the warning has to be given in advance.
 */
export function takeHeartbeatWarning(socket: Pointer, address: string): Error | null {
  if (hasWarned || TRANSPORTS_WITHOUT_HEARTBEATS.test(address) || !canMissHeartbeats(socket)) return null
  hasWarned = true
  const message =
    `${address}: with heartbeats, this libzmq loses messages and can abort the process if the receive queue fills up. ` +
    'Set receiveHighWaterMark (ZMQ_RCVHWM) to 0, use tcpKeepalive instead of heartbeats, or use the native package of czmq.'
  return Object.assign(new Error(message), { name: 'CzmqWarning', code: 'CZMQ_HEARTBEAT' })
}

function canMissHeartbeats(socket: Pointer): boolean {
  const isSet = (option: number): boolean => (readInteger(socket, option) ?? 0) > 0
  if (!isSet(zmq.HEARTBEAT_IVL) || !isSet(zmq.RCVHWM) || isSet(zmq.CONFLATE) || isPatched()) return false
  return RECEIVING_TYPES.includes(readInteger(socket, zmq.TYPE) ?? -1)
}
