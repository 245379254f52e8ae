import { constants } from 'node:buffer'
import { bytes, sizeOf, text } from '../common/arguments.ts'
import { checkNoMore, checkSize } from '../common/c-arguments.ts'
import { invalidValue, outOfRange } from '../common/errors.ts'
import { hasValidZ85Groups } from '../common/z85.ts'
import { failure } from '../guards/failure.ts'
import { C } from '../raw/index.ts'

const MAX_INPUT_BYTES = Math.floor(constants.MAX_STRING_LENGTH / 5) * 4 - 4

/**
 * Encodes binary data as Z85, with five printable characters for every four bytes.
 *
 * C: `zmq_z85_encode`
 * @param data - The size must be a multiple of four bytes. It is not retained.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for any other size; RangeError `ERR_OUT_OF_RANGE` if the result
 *   is too long for a string.
 */
export function z85Encode(data: Uint8Array): string
export function z85Encode(data: Uint8Array, ...extra: unknown[]): string {
  checkSize('string = zmq.z85Encode(data)', data, extra)
  const checked = bytes('data', data)
  const size = sizeOf(checked)
  if (size % 4 !== 0) throw invalidValue('data', `must have a multiple of 4 bytes; it has ${size}`)
  if (size > MAX_INPUT_BYTES) throw outOfRange('data', `at most ${MAX_INPUT_BYTES} bytes long`, size)
  if (size === 0) return ''
  const encoded = C.zmq_z85_encode(Buffer.alloc((size / 4) * 5 + 1), checked, size)
  if (encoded === null) throw failure('zmq_z85_encode')
  return encoded
}

/**
 * Decodes a Z85 string into a new Buffer.
 *
 * C: `zmq_z85_decode`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for text that is not Z85.
 */
export function z85Decode(string: string): Buffer
export function z85Decode(string: string, ...extra: unknown[]): Buffer {
  checkNoMore('data = zmq.z85Decode(string)', string, extra)
  const checked = checkZ85('string', string)
  const decoded = Buffer.alloc((checked.length / 5) * 4)
  if (decoded.length > 0 && C.zmq_z85_decode(decoded, checked) === null) throw failure('zmq_z85_decode')
  return decoded
}

/** Checks for valid Z85. Which invalid strings libzmq itself rejects depends on its version. */
export function checkZ85(name: string, value: unknown): string {
  const checked = text(name, value)
  if (checked.length % 5 !== 0) {
    throw invalidValue(name, `must have a multiple of 5 characters; it has ${checked.length}`)
  }
  if (!hasValidZ85Groups(checked)) throw invalidValue(name, 'is not Z85')
  return checked
}
