/**
 * Joined messages. They share one frame, in which each is a line: its command, a space, and its header. The
 * frame is a whole message, without a delimiter.
 */

import { type Frame, parseCommand } from './messages.ts'

/** The limits of a joined frame. The patch `join-messages` has the same. */
export const MAX_JOINED_BYTES = 16_384
export const MAX_JOINED_MESSAGES = 64
/** The longest header that is joined. Even with three bytes for each character, it fills under half a frame. */
const MAX_HEADER_LENGTH = 2048

const SPACE = 0x20
const NEWLINE = 0x0a
const DELIMITER = Buffer.alloc(0)

/** Returns a message as a line of a joined frame, or null if it must be sent by itself. */
export function toLine(frames: readonly Frame[]): string | null {
  const command = frames[1]
  const header = frames[2]
  if (frames.length !== 3 || command === 'HELLO' || typeof header !== 'string') return null
  // A daemon does not read ahead among one-way calls. Joined, 64 times as many would precede another client's call
  if (command === 'CAST' || header.length > MAX_HEADER_LENGTH) return null
  const line = `${command} ${header}\n`
  return line.indexOf('\n') === line.length - 1 ? line : null
}

/**
 * Returns the messages of a joined frame, each as if it had arrived by itself: after the routing id, if there
 * is one. Returns null if the frame is malformed. The headers are not checked.
 */
export function splitJoined(frame: Buffer, routingId?: Buffer): Buffer[][] | null {
  if (frame.length > MAX_JOINED_BYTES || frame[frame.length - 1] !== NEWLINE) return null

  const messages: Buffer[][] = []
  for (let start = 0; start < frame.length;) {
    if (messages.length === MAX_JOINED_MESSAGES) return null
    const end = frame.indexOf(NEWLINE, start)
    let space = start
    while (space < end && frame[space] !== SPACE) space++

    const command = frame.subarray(start, space)
    const name = parseCommand(command)
    // The transport finds a client's network address only for a HELLO that arrives by itself
    if (space === end || name === undefined || name === 'HELLO') return null

    const header = frame.subarray(space + 1, end)
    messages.push(routingId ? [routingId, DELIMITER, command, header] : [DELIMITER, command, header])
    start = end + 1
  }
  return messages
}
