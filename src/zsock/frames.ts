import { sizeOf } from '../common/arguments.ts'
import { transferFailure } from '../guards/failure.ts'
import { refuseMultipartIfConflating } from '../guards/sockets.ts'
import { type ActorPipe, receiveFromActor } from '../handles/actor-pipe.ts'
import type { AnyHandle } from '../handles/handle.ts'
import { actorPipeOf, socketOf } from '../handles/handle.ts'
import { SNDMORE } from '../raw/generated/constants.ts'
import { endBrokenMessage } from '../raw/io/broken-message.ts'
import { hasMoreFrames, receiveBytes, sendBytes } from '../raw/io/messages.ts'
import type { Pointer } from '../raw/types.ts'

/** Sends frames as one message. Does nothing for an empty array. `encode` runs after `dest` has been checked. */
export function sendFrames(dest: AnyHandle, encode: () => Uint8Array[], syscall: string): void {
  const target: ActorPipe | Pointer = actorPipeOf(dest) ?? socketOf(dest, 'dest')
  const frames = encode()
  if (typeof target === 'bigint') sendToSocket(target, frames, syscall)
  else target.send({ frames: () => frames, send: (socket) => sendToSocket(socket, frames, syscall) })
}

function sendToSocket(socket: Pointer, frames: Uint8Array[], syscall: string): void {
  if (frames.length > 1) refuseMultipartIfConflating(socket)
  frames.forEach((frame, index) => {
    const flags = index < frames.length - 1 ? SNDMORE : 0
    if (sendBytes(socket, frame, sizeOf(frame), flags) !== -1) return
    if (index > 0 && flags === SNDMORE) endBrokenMessage(socket)
    throw transferFailure(syscall, socket)
  })
}

/**
 * Receives a whole message, or returns null on failure. libzmq delivers messages atomically, so only a
 * terminating context can make a later frame fail.
 */
export function receiveFrames(source: AnyHandle, syscall: string): Buffer[] | null {
  const fromActor = receiveFromActor(actorPipeOf(source), 0, syscall === 'zsock_wait')
  if (fromActor !== undefined) return fromActor
  const socket = socketOf(source, 'source')
  const frames: Buffer[] = []
  do {
    const frame = receiveBytes(socket, 0)
    if (frame === null) return null
    frames.push(frame)
  } while (hasMoreFrames())
  return frames
}
