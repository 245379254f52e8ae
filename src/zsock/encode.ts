import { integer, text } from '../common/arguments.ts'
import { pairWithValues, parsePicture } from './picture.ts'
import {
  checkAndCopy,
  checkUint64,
  copyFrame,
  copyMessageFrames,
  encodeHash,
  encodePointer,
  encodeUuid,
} from './values.ts'

type Encoder = (name: string, value: unknown) => Uint8Array

/** Returns an encoder for an integer range. Numbers are sent as decimal text. */
function createIntegerEncoder(min: number, max: number): Encoder {
  return (name, value) => Buffer.from(String(integer(name, value, min, max)))
}

const ENCODERS: Record<string, Encoder> = {
  i: createIntegerEncoder(-(2 ** 31), 2 ** 31 - 1),
  1: createIntegerEncoder(0, 2 ** 8 - 1),
  2: createIntegerEncoder(0, 2 ** 16 - 1),
  4: createIntegerEncoder(0, 2 ** 32 - 1),
  8: (name, value) => Buffer.from(String(checkUint64(name, value))),
  u: createIntegerEncoder(0, 2 ** 32 - 1),
  s: (name, value) => Buffer.from(text(name, value)),
  b: checkAndCopy,
  c: checkAndCopy,
  f: copyFrame,
  h: encodeHash,
  U: encodeUuid,
  p: encodePointer,
  z: () => Buffer.alloc(0),
}
const LETTERS = { ...ENCODERS, m: copyMessageFrames }

/** Encodes values as the frames of a message. */
export function encode(picture: string, values: unknown[]): Uint8Array[] {
  return pairWithValues(parsePicture(picture, LETTERS), values).flatMap(([letter, value, name]) => {
    const encoder = ENCODERS[letter]
    return encoder ? [encoder(name, value)] : copyMessageFrames(name, value)
  })
}
