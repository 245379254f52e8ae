import { sizeOf } from '../common/arguments.ts'
import { transferFailure } from '../guards/failure.ts'
import { refuseMultipartIfConflating } from '../guards/sockets.ts'
import { SNDMORE } from '../raw/generated/constants.ts'
import { endBrokenMessage } from '../raw/io/broken-message.ts'
import { hasMoreFrames, receiveBytes, sendBytes } from '../raw/io/messages.ts'
import type { Pointer } from '../raw/types.ts'

/** Sends frames as one message. Does nothing for an empty array. */
export function sendFrames(socket: Pointer, frames: Uint8Array[], syscall: string): void {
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
export function receiveFrames(socket: Pointer): Buffer[] | null {
  const frames: Buffer[] = []
  do {
    const frame = receiveBytes(socket, 0)
    if (frame === null) return null
    frames.push(frame)
  } while (hasMoreFrames())
  return frames
}
