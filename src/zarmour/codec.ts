import { constants } from 'node:buffer'
import { bytesOrText, sizeOf, text } from '../common/arguments.ts'
import { checkSize } from '../common/c-arguments.ts'
import { invalidValue, outOfRange } from '../common/errors.ts'
import { failure } from '../guards/failure.ts'
import { C } from '../raw/index.ts'
import type { Pointer } from '../raw/types.ts'
import { newChunk, readContent } from '../zchunk/content.ts'
import type { Zchunk } from '../zchunk/kind.ts'
import { requireMemory } from '../zframe/content.ts'
import { checkZ85 } from '../zmq/z85.ts'
import { ALPHABETS, MODE_Z85 } from './alphabets.ts'
import type { Zarmour } from './kind.ts'
import { pointer } from './settings.ts'

type Armour = Pointer<'zarmour_t'>

/** A placeholder to pass to C for empty data. */
const EMPTY_PLACEHOLDER = Buffer.alloc(1)

/**
 * Encodes binary data as a string.
 *
 * C: `zarmour_encode`
 * @param data - Bytes, or a string that is encoded as UTF-8. For Z85, the size must be a multiple of 4. It is
 *   not retained.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if the size is invalid for Z85; RangeError `ERR_OUT_OF_RANGE` if
 *   the result is too long for a string; {@link CzmqError} `ENOMEM`.
 */
export function encode(self: Zarmour, data: Uint8Array | string): string
export function encode(self: Zarmour, data: Uint8Array | string, ...extra: unknown[]): string {
  checkSize('zarmour.encode(armour, data)', data, extra)
  const armour = pointer(self)
  const bytes = bytesOrText('data', data)
  const size = sizeOf(bytes)
  const length = maxEncodedLength(armour, size)
  if (length > constants.MAX_STRING_LENGTH)
    throw outOfRange('data', 'small enough for the result to fit into a string', size)
  requireMemory(2 * length)
  const source = size === 0 ? EMPTY_PLACEHOLDER : bytes
  const encoded = withoutLineBreaks(armour, () => C.zarmour_encode(armour, source, size))
  if (encoded === null) throw failure('zarmour_encode')
  return breakLines(encoded, lineLengthOf(armour))
}

/** Runs a call with CZMQ's own line breaks turned off. Inserting them takes quadratic time. */
function withoutLineBreaks<Result>(armour: Armour, call: () => Result): Result {
  if (!C.zarmour_line_breaks(armour)) return call()
  C.zarmour_set_line_breaks(armour, false)
  try {
    return call()
  } finally {
    C.zarmour_set_line_breaks(armour, true)
  }
}

/** Returns the number of characters in a line; 0 if lines are not broken, as with Z85. */
function lineLengthOf(armour: Armour): number {
  return C.zarmour_line_breaks(armour) && C.zarmour_mode(armour) !== MODE_Z85
    ? C.zarmour_line_length(armour)
    : 0
}

function breakLines(text: string, length: number): string {
  if (length === 0 || text.length <= length) return text
  const lines: string[] = []
  for (let start = 0; start < text.length; start += length) lines.push(text.slice(start, start + length))
  return lines.join('\n')
}

/** Returns an upper bound on the encoded length of `size` bytes. */
function maxEncodedLength(armour: Armour, size: number): number {
  const alphabet = ALPHABETS[C.zarmour_mode(armour)]
  if (!alphabet) {
    if (size % 4 !== 0) throw invalidValue('data', `must have a multiple of 4 bytes for Z85; it has ${size}`)
    return (size / 4) * 5
  }
  const digits = Math.ceil((size * 8) / alphabet.bits) + alphabet.group
  const line = lineLengthOf(armour)
  return digits + (line === 0 ? 0 : Math.ceil(digits / line))
}

/**
 * Decodes the output of {@link encode}. Case is ignored if the alphabet has only one case. Line breaks and
 * padding are optional, regardless of the settings. The caller owns the result.
 *
 * C: `zarmour_decode`
 * @returns A chunk with the decoded bytes, without the NUL that C appends.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if the text is invalid in this encoding; {@link CzmqError}
 *   `ENOMEM`.
 */
export function decode(self: Zarmour, data: string): Zchunk {
  const armour = pointer(self)
  const checked = text('data', data)
  const digits =
    C.zarmour_mode(armour) === MODE_Z85 ? checkZ85('data', checked) : extractDigits(armour, checked)
  return digits === '' ? newChunk(Buffer.alloc(0)) : decodeDigits(armour, digits)
}

/**
 * Validates the text and removes line breaks and padding. C aborts on base 32 of an invalid length, and
 * silently stops at an unknown character.
 */
function extractDigits(armour: Armour, data: string): string {
  const alphabet = ALPHABETS[C.zarmour_mode(armour)]
  if (!alphabet) throw invalidValue('self', 'has an unknown mode')
  const padded = data.replaceAll(/\r?\n/g, '')
  const digits = stripPadding(padded, String.fromCharCode(C.zarmour_pad_char(armour)))
  if (!alphabet.digits.test(digits)) throw invalidValue('data', `is not ${C.zarmour_mode_str(armour)}`)
  if (!alphabet.remainders.includes(digits.length % alphabet.group))
    throw invalidValue('data', `has an invalid length for ${C.zarmour_mode_str(armour)}: ${digits.length}`)
  if (padded.length !== digits.length && padded.length % alphabet.group !== 0)
    throw invalidValue('data', 'has too much or too little padding')
  if (padded.length - digits.length >= alphabet.group) throw invalidValue('data', 'has too much padding')
  return digits
}

function stripPadding(text: string, pad: string): string {
  let end = text.length
  while (end > 0 && text[end - 1] === pad) end--
  return text.slice(0, end)
}

function decodeDigits(armour: Armour, digits: string): Zchunk {
  requireMemory(2 * digits.length)
  const chunk = withoutLineBreaks(armour, () => C.zarmour_decode(armour, digits))
  if (chunk === null) throw failure('zarmour_decode')
  const content = readContent(chunk).subarray(0, -1)
  C.zchunk_destroy([chunk])
  return newChunk(content)
}
