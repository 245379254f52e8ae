import { integer, text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { newFrame, newMessage, requireMemoryFor } from './decode.ts'
import {
  cacheByPicture,
  checkNothingAfterMessage,
  checkValueCount,
  parsePicture,
  planSending,
} from './picture.ts'
import { decodeString, Reader, throwMismatch } from './reader.ts'
import {
  checkAndCopy,
  checkUint64,
  copyFrame,
  copyMessageFrames,
  decodePointer,
  encodePointer,
  encodeUint32,
  encodeUuid,
  formatUuid,
  POINTER_SIZE,
} from './values.ts'

/**
 * Encodes and decodes the messages of `bsend` and `brecv`. Their picture is a string with one letter for each
 * value. The values are packed into the first frame, in network byte order. Frames (`f`) and messages (`m`)
 * are sent after that frame.
 */

type Packer = (name: string, value: unknown) => Buffer
type FrameEncoder = (name: string, value: unknown) => Buffer[]

function createIntegerPacker(size: 1 | 2 | 4): Packer {
  return (name, value) => {
    const packed = Buffer.alloc(size)
    packed.writeUIntBE(integer(name, value, 0, 2 ** (size * 8) - 1), 0, size)
    return packed
  }
}

function packUint64(name: string, value: unknown): Buffer {
  const packed = Buffer.alloc(8)
  packed.writeBigUInt64BE(checkUint64(name, value))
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
function packWithLength(content: Buffer): Buffer {
  return Buffer.concat([encodeUint32(content.length), content])
}

const PACKERS: Record<string, Packer> = {
  1: createIntegerPacker(1),
  2: createIntegerPacker(2),
  4: createIntegerPacker(4),
  8: packUint64,
  s: packShortText,
  S: (name, value) => packWithLength(Buffer.from(text(name, value))),
  c: (name, value) => packWithLength(checkAndCopy(name, value)),
  u: encodeUuid,
  p: encodePointer,
}
const FRAME_ENCODERS: Record<string, FrameEncoder> = {
  f: (name, value) => [copyFrame(name, value)],
  m: copyMessageFrames,
}

const findPackPlan = cacheByPicture((picture) =>
  planSending<Packer | FrameEncoder>(picture, { ...PACKERS, ...FRAME_ENCODERS }),
)

/** Packs values into the frames of a message. */
export function pack(picture: string, values: unknown[]): Uint8Array[] {
  const plan = findPackPlan(picture)
  checkValueCount(plan, values)

  const packed: Buffer[] = []
  const frames: Buffer[] = []
  for (const { encoder, index, name } of plan.steps) {
    const encoded = encoder(name, values[index])
    if (Array.isArray(encoded)) for (const each of encoded) frames.push(each)
    else packed.push(encoded)
  }
  return [Buffer.concat(packed), ...frames]
}

type Unpacker = (reader: Reader) => unknown

const UNPACKERS: Record<string, Unpacker> = {
  1: (reader) => reader.readUint(1),
  2: (reader) => reader.readUint(2),
  4: (reader) => reader.readUint(4),
  8: (reader) => reader.readBytes(8).readBigUInt64BE(),
  s: (reader) => decodeString(reader.readBytes(reader.readUint(1))),
  S: (reader) => decodeString(reader.readBytes(reader.readUint(4))),
  c: (reader) => reader.readBytes(reader.readUint(4)),
  u: (reader) => formatUuid(reader.readBytes(16)),
  p: (reader) => decodePointer(reader.readBytes(POINTER_SIZE)),
}

/** Validates a picture for `brecv`, and returns its letters. */
export const parseBrecvPicture: (picture: unknown) => readonly string[] = cacheByPicture((picture) => {
  const letters = parsePicture(picture, { ...UNPACKERS, ...FRAME_ENCODERS })
  checkNothingAfterMessage(letters, 'fm')
  return letters
})

/**
 * Unpacks the values of a message. Handles are created last, so that a failure cannot leak them.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function unpack(letters: readonly string[], [body = Buffer.alloc(0), ...frames]: Buffer[]): unknown[] {
  const single = letters.filter((letter) => letter === 'f').length
  if (frames.length < single || (frames.length > single && !letters.includes('m'))) {
    throwMismatch(`${frames.length} frames follow the first`)
  }
  const reader = new Reader(body)
  const values = letters.map((letter) => UNPACKERS[letter]?.(reader))
  if (reader.remaining > 0) throwMismatch(`${reader.remaining} bytes are left in the first frame`)
  requireMemoryFor(frames)
  return letters.map((letter, index) => {
    if (letter === 'm') return newMessage(frames.splice(0))
    return letter === 'f' ? newFrame(frames.shift() ?? Buffer.alloc(0)) : values[index]
  })
}
