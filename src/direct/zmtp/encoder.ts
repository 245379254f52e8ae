import { FLAG_LONG, FLAG_MORE, type Version } from './handshake.ts'

/** An outgoing frame. */
export type Frame = Uint8Array | string

const MAX_HEADER_BYTES = 10
/** Up to this length, a loop copies text faster than a call of `Buffer#write`. */
const MAX_SHORT_TEXT_LENGTH = 16
const MAX_BYTES_PER_CHARACTER = 3

/** Writes a frame header, and returns the offset of the body. */
function writeHeader(target: Buffer, at: number, size: number, flags: number): number {
  if (size <= 0xff) {
    target[at] = flags
    target[at + 1] = size
    return at + 2
  }
  target[at] = flags | FLAG_LONG
  return writeLong(target, at + 1, size)
}

/** Writes a ZMTP 1.0 header: the size, then the flags byte. The size counts the flags byte, too. */
function writeV1Header(target: Buffer, at: number, size: number, flags: number): number {
  target[at] = Math.min(size + 1, 0xff)
  return target.writeUInt8(flags, size + 1 < 0xff ? at + 1 : writeLong(target, at + 1, size + 1))
}

function writeLong(target: Buffer, at: number, size: number): number {
  return target.writeUIntBE(size, target.writeUInt16BE(0, at), 6)
}

/** Writes a string as UTF-8, and returns the number of bytes. */
function writeText(target: Buffer, at: number, text: string): number {
  if (text.length > MAX_SHORT_TEXT_LENGTH) return target.write(text, at)
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index)
    if (code > 0x7f) return target.write(text, at)
    target[at + index] = code
  }
  return text.length
}

/**
 * Encodes the frames from index `first` on as a message of ZMTP 2.0 or later. Returns its size, or -1 if it
 * might not fit.
 */
export function encodeInto(target: Buffer, frames: readonly Frame[], first: number): number {
  let at = 0
  for (let index = first; index < frames.length; index++) {
    const frame = frames[index] as Frame
    if (at + MAX_HEADER_BYTES + frame.length * MAX_BYTES_PER_CHARACTER > target.length) return -1
    const flags = index < frames.length - 1 ? FLAG_MORE : 0
    if (typeof frame === 'string') at = writeTextFrame(target, at, frame, flags)
    else {
      at = writeHeader(target, at, frame.length, flags)
      if (frame.length > 0) target.set(frame, at)
      at += frame.length
    }
  }
  return at
}

/**
 * Writes a string as a frame, and returns the offset after it. The header's length depends on the size in
 * bytes, which is known only after the text is written. So the length is guessed from the number of
 * characters, and the text is moved in the rare case that it needs the long header.
 */
function writeTextFrame(target: Buffer, at: number, text: string, flags: number): number {
  const start = at + (text.length > 0xff ? 9 : 2)
  const size = writeText(target, start, text)
  if (size > 0xff && text.length <= 0xff) target.copyWithin(at + 9, start, start + size)
  return writeHeader(target, at, size, flags) + size
}

/** Encodes a message of any size as a list of headers and bodies. Binary frames are not copied. */
export function encodeParts(frames: readonly Frame[], version: Version): Uint8Array[] {
  const write = version === 1 ? writeV1Header : writeHeader
  const headers = Buffer.allocUnsafe(frames.length * MAX_HEADER_BYTES)
  const parts: Uint8Array[] = []
  for (const [index, frame] of frames.entries()) {
    const body = typeof frame === 'string' ? Buffer.from(frame) : frame
    const at = index * MAX_HEADER_BYTES
    parts.push(
      headers.subarray(at, write(headers, at, body.length, index < frames.length - 1 ? FLAG_MORE : 0)),
    )
    if (body.length > 0) parts.push(body)
  }
  return parts
}
