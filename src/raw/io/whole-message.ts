import type { Pointer } from '../types.ts'
import { hasMoreFrames } from './messages.ts'
import { deferSignals, resumeSignals } from './signals.ts'

/**
 * Receives all frames of a message with `receive`; returns null with errno set on failure. libzmq delivers messages
 * atomically, and a signal interrupts only the first frame. So only a terminating context can make a later frame fail.
 */
export function receiveWholeMessage<Frame>(
  socket: Pointer,
  receive: (socket: Pointer, flags: number) => Frame | null,
): Frame[] | null {
  const frames: Frame[] = []
  try {
    do {
      const frame = receive(socket, 0)
      if (frame === null) return null
      frames.push(frame)
      deferSignals()
    } while (hasMoreFrames())
  } finally {
    resumeSignals()
  }
  return frames
}
