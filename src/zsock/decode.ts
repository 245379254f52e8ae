import { adopt } from '../handles/handle.ts'
import { type Zframe, type Zmsg, zframeKind, zmsgKind } from '../handles/message-kinds.ts'
import { C } from '../raw/index.ts'
import { requireMemory } from '../zframe/content.ts'
import { cacheByPicture, checkNothingAfterMessage, parsePicture } from './picture.ts'
import { decodeHash, decodeString, throwMismatch } from './reader.ts'
import { decodePointer, formatUuid, POINTER_SIZE } from './values.ts'

type Decoder = (frame: Buffer) => unknown

const DECIMAL_INTEGER = /^[+-]?\d{1,20}$/
const MAX_UINT64 = 2n ** 64n - 1n

function readDigits(frame: Buffer): string {
  const digits = frame.length <= 21 ? frame.toString('latin1') : ''
  return DECIMAL_INTEGER.test(digits) ? digits : throwMismatch('a frame is not a number')
}

function checkRange<Value extends number | bigint>(value: Value, min: Value, max: Value): Value {
  return value < min || value > max ? throwMismatch(`a number is not from ${min} to ${max}`) : value
}

function createNumberDecoder(min: number, max: number): Decoder {
  // Adding 0 turns -0 into 0
  return (frame) => checkRange(Number(readDigits(frame)) + 0, min, max)
}

function createFixedSizeDecoder<Value>(size: number, decode: (frame: Buffer) => Value): Decoder {
  return (frame) =>
    frame.length === size ? decode(frame) : throwMismatch(`a frame has ${frame.length} bytes, not ${size}`)
}

/** Decodes the deprecated letter `u`. C's `zsock_send` prints it with `%ud`, which appends a literal `d`. */
const decodeLegacyUnsigned: Decoder = (frame) =>
  DECODERS[4]?.(frame.at(-1) === 0x64 ? frame.subarray(0, -1) : frame)

const DECODERS: Record<string, Decoder> = {
  i: createNumberDecoder(-(2 ** 31), 2 ** 31 - 1),
  1: createNumberDecoder(0, 2 ** 8 - 1),
  2: createNumberDecoder(0, 2 ** 16 - 1),
  4: createNumberDecoder(0, 2 ** 32 - 1),
  8: (frame) => checkRange(BigInt(readDigits(frame)), 0n, MAX_UINT64),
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

/** A picture for `recv`. */
interface RecvPlan {
  /** The letters that take one frame each. */
  readonly fields: readonly { letter: string; decoder: Decoder }[]
  /** Whether the picture ends with `m`. */
  readonly takesRest: boolean
  /** Whether it has an `f` or an `m`. */
  readonly hasHandles: boolean
}

/** Validates a picture for `recv`. */
export const parseRecvPicture: (picture: unknown) => RecvPlan = cacheByPicture((picture) => {
  const letters = parsePicture(picture, LETTERS)
  checkNothingAfterMessage(letters, Object.keys(LETTERS).join(''))
  const takesRest = letters.includes('m')
  const single = takesRest ? letters.slice(0, -1) : letters
  const fields = single.map((letter) => ({ letter, decoder: DECODERS[letter] as Decoder }))
  return { fields, takesRest, hasHandles: takesRest || letters.includes('f') }
})

/**
 * Decodes the values of a message. Handles are created last, so that a failure cannot leak them.
 *
 * @throws {@link CzmqError} `ENOMEM`.
 */
export function decode(plan: RecvPlan, frames: Buffer[]): unknown[] {
  const { fields, takesRest, hasHandles } = plan
  if (frames.length < fields.length || (frames.length > fields.length && !takesRest))
    throwMismatch(`it has ${frames.length} frames`)

  const values: unknown[] = []
  fields.forEach(({ letter, decoder }, index) => {
    const value = decoder(frames[index] as Buffer)
    if (letter !== 'z') values.push(value)
  })
  return hasHandles ? withHandles(plan, frames, values) : values
}

/** Replaces the bytes of each `f` with a frame, and adds the message of `m`. */
function withHandles({ fields, takesRest }: RecvPlan, frames: Buffer[], values: unknown[]): unknown[] {
  requireMemoryFor(frames.filter((_, index) => index >= fields.length || fields[index]?.letter === 'f'))
  const handled = fields
    .filter(({ letter }) => letter !== 'z')
    .map(({ letter }, index) => (letter === 'f' ? newFrame(values[index] as Buffer) : values[index]))
  return takesRest ? [...handled, newMessage(frames.slice(fields.length))] : handled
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
