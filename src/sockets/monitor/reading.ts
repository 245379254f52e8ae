import { setImmediate } from '../../common/timers.ts'
import { ioBackend } from '../../event-loop/index.ts'
import { DONTWAIT } from '../../raw/generated/constants.ts'
import { hasMoreFrames, receiveBytes } from '../../raw/io/messages.ts'
import { descriptorOf } from '../../raw/io/socket-state.ts'
import type { Pointer } from '../../raw/types.ts'
import { decodeEvent } from './decode.ts'
import type { Event } from './events.ts'

/** Reads the events of a monitor that has no observer. */

/**
 * Calls `read` whenever events may have arrived, without keeping the process alive. Returns a function that
 * stops it.
 */
export function whenReadable(socket: Pointer, read: () => void): () => void {
  const watcher = ioBackend().watch(descriptorOf(socket), read)
  watcher.start()
  // Events may have arrived already
  setImmediate(read).unref()
  return () => watcher.close()
}

/** Returns the next event, or null if there is none yet. */
export function nextEvent(socket: Pointer): Event | null {
  const frames: Buffer[] = []
  do {
    const frame = receiveBytes(socket, DONTWAIT)
    if (!frame) return null
    frames.push(frame)
  } while (hasMoreFrames())
  return decodeEvent(frames)
}
