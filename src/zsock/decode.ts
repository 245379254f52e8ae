import { adopt } from '../handles/handle.ts'
import { type Zframe, type Zmsg, zframeKind, zmsgKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { requireMemory } from '../zframe/content.ts'
import { checkNothingAfterMessage, parsePicture } from './picture.ts'
import { decodeHash, decodeString, throwMismatch } from './reader.ts'
import { decodePointer, formatUuid, POINTER_SIZE } from './values.ts'

type Decoder = (frame: Buffer) => unknown

const DECIMAL_INTEGER = /^[+-]?\d{1,20}$/

function createBigIntDecoder(min: bigint, max: bigint): (frame: Buffer) => bigint {
  return (frame) => {
    const digits = frame.length <= 21 ? frame.toString('latin1') : ''
    if (!DECIMAL_INTEGER.test(digits)) throwMismatch('a frame is not a number')
    const value = BigInt(digits.replace(/^\+/, ''))
    if (value < min || value > max) throwMismatch(`a number is not from ${min} to ${max}`)
    return value
  }
}

function createNumberDecoder(min: bigint, max: bigint): Decoder {
  const decode = createBigIntDecoder(min, max)
  return (frame) => Number(decode(frame))
}

function createFixedSizeDecoder<Value>(size: number, decode: (frame: Buffer) => Value): Decoder {
  return (frame) =>
    frame.length === size ? decode(frame) : throwMismatch(`a frame has ${frame.length} bytes, not ${size}`)
}

/** Decodes the deprecated letter `u`. C's `zsock_send` prints it with `%ud`, which appends a literal `d`. */
const decodeLegacyUnsigned: Decoder = (frame) =>
  DECODERS[4]?.(frame.at(-1) === 0x64 ? frame.subarray(0, -1) : frame)

const DECODERS: Record<string, Decoder> = {
  i: createNumberDecoder(-(2n ** 31n), 2n ** 31n - 1n),
  1: createNumberDecoder(0n, 2n ** 8n - 1n),
  2: createNumberDecoder(0n, 2n ** 16n - 1n),
  4: createNumberDecoder(0n, 2n ** 32n - 1n),
  8: createBigIntDecoder(0n, 2n ** 64n - 1n),
  u: decodeLegacyUnsigned,
  s: decodeString,
  b: (frame) => frame,
  c: (frame) => frame,
  f: (frame) => frame,
  h: decodeHash,
  U: createFixedSizeDecoder(16, formatUuid),
  p: createFixedSizeDecoder(POINTER_SIZE, decodePointer),
  z: createFixedSizeDecoder(0, () => undefined),
}
const LETTERS = { ...DECODERS, m: true }

/** Validates a picture for `recv`, and returns its letters. */
export function parseRecvPicture(picture: unknown): string[] {
  const letters = parsePicture(picture, LETTERS)
  checkNothingAfterMessage(letters, Object.keys(LETTERS).join(''))
  return letters
}

/**
 * Decodes the values of a message. Handles are created last, so that a failure cannot leak them.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function decode(letters: string[], frames: Buffer[]): unknown[] {
  const single = letters.filter((letter) => letter !== 'm')
  const takesRest = single.length < letters.length
  if (frames.length < single.length || (frames.length > single.length && !takesRest)) {
    throwMismatch(`it has ${frames.length} frames`)
  }
  const values = single.map((letter, index) => DECODERS[letter]?.(frames[index] as Buffer))
  requireMemoryFor(frames.filter((_, index) => index >= single.length || single[index] === 'f'))
  const handled = values.map((value, index) => (single[index] === 'f' ? newFrame(value as Buffer) : value))
  const returned = handled.filter((_, index) => single[index] !== 'z')
  return takesRest ? [...returned, newMessage(frames.slice(single.length))] : returned
}

/**
 * Checks that there is memory to copy all these frames. Call it before creating the first handle, so that
 * none can leak.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function requireMemoryFor(frames: Buffer[]): void {
  requireMemory(frames.reduce((size, frame) => size + frame.length, 0))
}

/** Creates a frame handle with a copy of the bytes. Call {@link requireMemoryFor} first. */
export function newFrame(bytes: Buffer): Zframe {
  return adopt(zframeKind, C.zframe_new(bytes, bytes.length))
}

/** Creates a message handle with copies of the frames. Call {@link requireMemoryFor} first. */
export function newMessage(frames: Buffer[]): Zmsg {
  const message = C.zmsg_new()
  for (const frame of frames) C.zmsg_addmem(message, frame, frame.length)
  return adopt(zmsgKind, message)
}
