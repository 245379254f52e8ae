import { HEADER_FIELDS, type OutgoingMessage } from './message.ts'

/** Frames of at least this size are written as they are. Smaller frames are copied into one buffer. */
const LARGE_FRAME_BYTES = 16_384

/**
 * Serialises a message. A small message becomes a single buffer.
 *
 * @returns the buffers to write in order; large frames are not copied
 */
export function pack({ kind, task, body, frames = [], time = 0, engine = 0 }: OutgoingMessage): Buffer[] {
  const bodySize = typeof body === 'string' ? Buffer.byteLength(body) : body.byteLength
  const headSize = 8 * (HEADER_FIELDS + 1 + frames.length)
  const joined = frames.every((frame) => frame.byteLength < LARGE_FRAME_BYTES)
  const room = joined ? frames.reduce((sum, frame) => sum + frame.byteLength, 0) : 0
  const start = Buffer.allocUnsafe(headSize + bodySize + room)
  writeHeader(start, [1 + frames.length, kind, task, time, engine, bodySize])
  frames.forEach((frame, index) => {
    start.writeDoubleLE(frame.byteLength, 8 * (HEADER_FIELDS + 1 + index))
  })
  if (typeof body === 'string') start.write(body, headSize)
  else start.set(body, headSize)
  if (!joined) return [start, ...frames.map(asBuffer)]
  let at = headSize + bodySize
  for (const frame of frames) {
    start.set(frame, at)
    at += frame.byteLength
  }
  return [start]
}

function writeHeader(target: Buffer, values: readonly number[]): void {
  let at = 0
  for (const value of values) at = target.writeDoubleLE(value, at)
}

function asBuffer(frame: Uint8Array): Buffer {
  return Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength)
}
