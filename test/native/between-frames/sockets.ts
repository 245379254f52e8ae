import { type Zsock, zframe, zmq, zsock } from '../../../src/index.ts'
import type { Link } from './links.ts'
import type { TypeName } from './roles.ts'
import { HEARTBEAT_INTERVAL_MS, RECONNECT_INTERVAL_MS } from './waiting.ts'

/** All messages begin with the topic `m`. */
export const SUBSCRIBE = '\x01m'
export const UNSUBSCRIBE = '\x00m'
export const MINUTE_MS = 60_000

/** Opens a socket that queues up to `limit` messages. A SUB or XSUB is not subscribed yet. */
export function openSocket(type: TypeName, link: Link, limit: number): Zsock {
  const socket = zsock.new(zmq[type])
  // Peers leave with unsent messages on purpose
  zsock.setLinger(socket, 0)
  zsock.setSndhwm(socket, limit)
  zsock.setRcvhwm(socket, limit)
  zsock.setReconnectIvl(socket, RECONNECT_INTERVAL_MS)
  if (link.hasHeartbeats) {
    zsock.setHeartbeatIvl(socket, HEARTBEAT_INTERVAL_MS)
    zsock.setHeartbeatTimeout(socket, MINUTE_MS)
  }
  return socket
}

export function subscribe(socket: Zsock, type: TypeName): void {
  if (type === 'SUB') zsock.setSubscribe(socket, 'm')
  if (type === 'XSUB') sendFrame(socket, SUBSCRIBE)
}

export function isReadable(socket: Zsock): boolean {
  return (zsock.events(socket) & zmq.POLLIN) !== 0
}

/** Returns false if the socket has no room or no peer for the frame. */
export function sendFrame(socket: Zsock, text: string, flags: number = zframe.DONTWAIT): boolean {
  const frame = zframe.new(Buffer.from(text))
  try {
    zframe.send(frame, socket, flags)
    return true
  } catch (error) {
    if (!hasCode(error, 'EAGAIN', 'EHOSTUNREACH')) throw error
    return false
  } finally {
    zframe.destroy(frame)
  }
}

/** Sends the first `count` frames of a message, without waiting. */
export function sendFrames(socket: Zsock, frames: string[], count: number = frames.length): boolean {
  return frames
    .slice(0, count)
    .every((frame, index) =>
      sendFrame(socket, frame, zframe.DONTWAIT | (index < frames.length - 1 ? zframe.MORE : 0)),
    )
}

/** Returns false if czmq refuses: while a message is partly read, or for a ROUTER or REP over `inproc://`. */
export function detach(socket: Zsock, action: 'unbind' | 'disconnect', address: string): boolean {
  try {
    zsock[action](socket, address)
    return true
  } catch (error) {
    if (!hasCode(error, 'EBUSY', 'ENOTSUP')) throw error
    return false
  }
}

function hasCode(error: unknown, ...codes: string[]): boolean {
  return error instanceof Error && 'code' in error && codes.includes(String(error.code))
}
