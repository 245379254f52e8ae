// The rests of a column of times (see time-marks.ts), as the text `OFFSETS,FRACTIONS`. Each part is in base64, and is
// empty if all its values are 0.
//
//   OFFSETS     the UTC offsets in milliseconds, as deflated int32
//   FRACTIONS   the parts below a millisecond: microseconds as uint16, or nanoseconds as uint32 if a time has any.
//               They are usually random, so deflating them would take long and save nothing

import { constants, deflateSync, inflateSync } from 'node:zlib'

const NS_PER_SECOND = 1e9
const NS_PER_MS = 1e6
const NS_PER_US = 1000
/** The offset of a Date that the program has made or changed, whose rest is NaN. */
const OWN_OFFSET = -(2 ** 31)

export function formatRests(rests: Float64Array): string {
  const offsets = new Int32Array(rests.length)
  const microseconds = new Uint16Array(rests.length)
  const nanoseconds = new Uint32Array(rests.length)
  let hasOffsets = false
  let fractions: Uint16Array | Uint32Array | null = null

  for (let index = 0; index < rests.length; index++) {
    const rest = Math.round((rests[index] as number) * NS_PER_SECOND)
    const offset = Math.floor(rest / NS_PER_MS)
    const fraction = (rest - offset * NS_PER_MS) | 0
    offsets[index] = Number.isNaN(rest) ? OWN_OFFSET : offset
    microseconds[index] = fraction / NS_PER_US
    nanoseconds[index] = fraction

    hasOffsets ||= offset !== 0
    if (fraction % NS_PER_US !== 0) fractions = nanoseconds
    else if (fraction !== 0) fractions ??= microseconds
  }

  const offsetsText = hasOffsets ? deflateSync(offsets, { level: 1 }).toString('base64') : ''
  return `${offsetsText},${fractions ? Buffer.from(fractions.buffer).toString('base64') : ''}`
}

export function parseRests(text: string, length: number): Float64Array {
  const [offsetsText = '', fractionsText = ''] = text.split(',')
  const offsets = inflateOffsets(offsetsText, length)
  const nanoseconds = parseFractions(fractionsText, length)

  const rests = new Float64Array(length)
  for (let index = 0; index < length; index++) {
    const offset = offsets[index] as number
    const rest = offset * NS_PER_MS + (nanoseconds[index] as number)
    rests[index] = offset === OWN_OFFSET ? Number.NaN : rest / NS_PER_SECOND
  }
  return rests
}

function inflateOffsets(text: string, length: number): Int32Array {
  const offsets = new Int32Array(length)
  if (text === '') return offsets
  // One chunk takes a third of the time of many small ones
  const sizes = { maxOutputLength: offsets.byteLength, chunkSize: offsets.byteLength + constants.Z_MIN_CHUNK }
  new Uint8Array(offsets.buffer).set(inflateSync(Buffer.from(text, 'base64'), sizes))
  return offsets
}

/** Returns nanoseconds. The size of the text shows whether it has microseconds. */
function parseFractions(text: string, length: number): Uint32Array {
  const { buffer } = new Uint8Array(Buffer.from(text, 'base64'))
  if (buffer.byteLength === length * Uint32Array.BYTES_PER_ELEMENT) return new Uint32Array(buffer)

  const microseconds = new Uint16Array(buffer)
  const nanoseconds = new Uint32Array(length)
  for (let index = 0; index < microseconds.length; index++)
    nanoseconds[index] = (microseconds[index] as number) * NS_PER_US
  return nanoseconds
}
