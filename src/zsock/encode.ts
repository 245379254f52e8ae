import { integer, text } from '../common/arguments.ts'
import type { OutgoingFrame } from './frames.ts'
import { cacheByPicture, checkValueCount, planSending } from './picture.ts'
import {
  checkAndCopy,
  checkUint64,
  copyFrame,
  copyMessageFrames,
  encodeHash,
  encodePointer,
  encodeUuid,
} from './values.ts'

type Encoder = (name: string, value: unknown) => OutgoingFrame | OutgoingFrame[]

/** Returns an encoder for an integer range. Numbers are sent as decimal text. */
function createIntegerEncoder(min: number, max: number): Encoder {
  return (name, value) => String(integer(name, value, min, max))
}

const ENCODERS: Record<string, Encoder> = {
  i: createIntegerEncoder(-(2 ** 31), 2 ** 31 - 1),
  1: createIntegerEncoder(0, 2 ** 8 - 1),
  2: createIntegerEncoder(0, 2 ** 16 - 1),
  4: createIntegerEncoder(0, 2 ** 32 - 1),
  8: (name, value) => String(checkUint64(name, value)),
  u: createIntegerEncoder(0, 2 ** 32 - 1),
  s: text,
  b: checkAndCopy,
  c: checkAndCopy,
  f: copyFrame,
  h: encodeHash,
  U: encodeUuid,
  p: encodePointer,
  z: () => '',
  m: copyMessageFrames,
}

const findPlan = cacheByPicture((picture) => planSending(picture, ENCODERS))

/** Encodes values as the frames of a message. */
export function encode(picture: string, values: unknown[]): OutgoingFrame[] {
  const plan = findPlan(picture)
  checkValueCount(plan, values)

  const frames: OutgoingFrame[] = []
  for (const { encoder, index, name } of plan.steps) {
    const encoded = encoder(name, values[index])
    if (Array.isArray(encoded)) for (const each of encoded) frames.push(each)
    else frames.push(encoded)
  }
  return frames
}
