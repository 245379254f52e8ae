import { integer, text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { newFrame, newMessage, reserveFor } from './decode.ts'
import { lettersOf, pairs, requireNothingAfter } from './picture.ts'
import { misfit, Reader, textIn } from './reader.ts'
import {
  copyOf,
  frameBytes,
  messageFrames,
  POINTER_SIZE,
  pointerBytes,
  pointerIn,
  sized32,
  unsigned64,
  uuidBytes,
  uuidText,
} from './values.ts'

/**
 * Binary pictures pack values into the first frame, in network byte order. Frames (`f`) and messages (`m`)
 * follow that frame.
 */

type Packer = (name: string, value: unknown) => Buffer

function number(size: 1 | 2 | 4): Packer {
  return (name, value) => {
    const packed = Buffer.alloc(size)
    packed.writeUIntBE(integer(name, value, 0, 2 ** (size * 8) - 1), 0, size)
    return packed
  }
}

function packLong(name: string, value: unknown): Buffer {
  const packed = Buffer.alloc(8)
  packed.writeBigUInt64BE(unsigned64(name, value))
  return packed
}

function packShortText(name: string, value: unknown): Buffer {
  const packed = Buffer.from(text(name, value))
  if (packed.length > 255) {
    throw invalidValue(
      name,
      `must have up to 255 bytes of UTF-8; it has ${packed.length}; use 'S' for longer strings`,
    )
  }
  return Buffer.concat([Buffer.of(packed.length), packed])
}

/** Prefixes bytes with their 4-byte length. */
function packSized(content: Buffer): Buffer {
  return Buffer.concat([sized32(content.length), content])
}

const PACKERS: Record<string, Packer> = {
  1: number(1),
  2: number(2),
  4: number(4),
  8: packLong,
  s: packShortText,
  S: (name, value) => packSized(Buffer.from(text(name, value))),
  c: (name, value) => packSized(copyOf(name, value)),
  u: uuidBytes,
  p: pointerBytes,
}
const FRAMERS: Record<string, (name: string, value: unknown) => Buffer[]> = {
  f: (name, value) => [frameBytes(name, value)],
  m: messageFrames,
}

/** Packs values into the frames of a message. */
export function pack(picture: string, values: unknown[]): Uint8Array[] {
  const packed: Buffer[] = []
  const frames: Buffer[] = []
  for (const [letter, value, name] of pairs(lettersOf(picture, { ...PACKERS, ...FRAMERS }), values)) {
    const packer = PACKERS[letter]
    if (packer) packed.push(packer(name, value))
    else frames.push(...(FRAMERS[letter]?.(name, value) ?? []))
  }
  return [Buffer.concat(packed), ...frames]
}

type Unpacker = (reader: Reader) => unknown

const UNPACKERS: Record<string, Unpacker> = {
  1: (reader) => reader.number(1),
  2: (reader) => reader.number(2),
  4: (reader) => reader.number(4),
  8: (reader) => reader.take(8).readBigUInt64BE(),
  s: (reader) => textIn(reader.take(reader.number(1))),
  S: (reader) => textIn(reader.take(reader.number(4))),
  c: (reader) => reader.take(reader.number(4)),
  u: (reader) => uuidText(reader.take(16)),
  p: (reader) => pointerIn(reader.take(POINTER_SIZE)),
}

/** Validates a picture for `brecv`, and returns its letters. */
export function brecvLetters(picture: unknown): string[] {
  const letters = lettersOf(picture, { ...UNPACKERS, ...FRAMERS })
  requireNothingAfter(letters, 'fm')
  return letters
}

/**
 * Unpacks the values of a message. Handles are created last, so that a failure cannot leak them.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function unpack(letters: string[], [body = Buffer.alloc(0), ...frames]: Buffer[]): unknown[] {
  const single = letters.filter((letter) => letter === 'f').length
  if (frames.length < single || (frames.length > single && !letters.includes('m'))) {
    misfit(`${frames.length} frames follow the first`)
  }
  const reader = new Reader(body)
  const values = letters.map((letter) => UNPACKERS[letter]?.(reader))
  if (reader.left > 0) misfit(`${reader.left} bytes are left in the first frame`)
  reserveFor(frames)
  return letters.map((letter, index) => {
    if (letter === 'm') return newMessage(frames.splice(0))
    return letter === 'f' ? newFrame(frames.shift() ?? Buffer.alloc(0)) : values[index]
  })
}
