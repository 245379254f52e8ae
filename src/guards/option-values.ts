import { bytes, bytesOrText, flag, INT_MAX, INT_MIN, integer, sizeOf, text } from '../common/arguments.ts'
import { invalidType, invalidValue, outOfRange } from '../common/errors.ts'
import type { OptionType, SocketOption } from '../raw/io/socket-options.ts'
import { findOptionName } from '../raw/io/socket-options.ts'

/** Validates the values of socket options, and encodes them as the bytes that libzmq expects. */

/** Matches a Z85 key. libzmq itself checks that each group of five characters is less than 2^32. */
const Z85_KEY = /^[0-9A-Za-z.\-:+=^!/*?&<>()[\]{}@%$#]{40}$/

/**
 * Validates and encodes the value of an option.
 *
 * @throws TypeError `ERR_INVALID_ARG_TYPE`, `ERR_INVALID_ARG_VALUE`, RangeError `ERR_OUT_OF_RANGE`.
 */
export function encode(name: string, value: unknown, option: SocketOption): Uint8Array {
  return ENCODERS[option.type](toArgumentName(name), value, option)
}

type Encoder = (name: string, value: unknown, option: SocketOption) => Uint8Array

const ENCODERS: Record<OptionType, Encoder> = {
  int: (name, value, option) => encodeInt(checkInt(name, value, option)),
  descriptor: (name, value) => encodeInt(integer(name, value)),
  flag: (name, value) => encodeInt(flag(name, value)),
  int64: (name, value, { min }) => encodeInt64(BigInt(checkSafeInteger(name, value, min ?? 0))),
  uint64: (name, value) => encodeInt64(checkUint64(name, value)),
  text: (name, value, option) => checkSize(name, Buffer.from(text(name, value)), option),
  bytes: (name, value, option) => checkSize(name, toOwnBytes(name, value), option),
  frame: (name, value) => copyOf(bytes(name, value)),
  key: encodeKey,
}

/** Copies bytes, or encodes a string as UTF-8. */
function toOwnBytes(name: string, value: unknown): Uint8Array {
  const given = bytesOrText(name, value)
  return typeof value === 'string' ? given : copyOf(given)
}

function checkInt(name: string, value: unknown, option: SocketOption): number {
  if (typeof value === 'number' && !isInRange(value, option))
    throw outOfRange(name, describeRange(option), value)
  return integer(name, value)
}

/** Whether a number is valid for an `int` option. */
export function isInRange(value: number, { special, min = INT_MIN, max = INT_MAX }: SocketOption): boolean {
  return value === special || (Number.isInteger(value) && value >= min && value <= max)
}

/** Describes the valid values of an `int` option, for errors and documentation. */
export function describeRange({ special, min = INT_MIN, max = INT_MAX }: SocketOption): string {
  const range = `an integer from ${min} to ${max}`
  return special === undefined ? range : `${special} or ${range}`
}

function encodeInt(value: number): Uint8Array {
  const encoded = Buffer.allocUnsafe(4)
  encoded.writeInt32LE(value)
  return encoded
}

/** Decodes the four bytes of an `int`. */
export function decodeInt([first = 0, second = 0, third = 0, fourth = 0]: Uint8Array): number {
  return first | (second << 8) | (third << 16) | (fourth << 24)
}

function encodeInt64(value: bigint): Uint8Array {
  return new Uint8Array(BigInt64Array.of(value).buffer)
}

function encodeKey(name: string, value: unknown): Uint8Array {
  if (!Z85_KEY.test(text(name, value))) throw invalidValue(name, 'must be 40 characters of Z85')
  return Buffer.from(text(name, value))
}

function checkSafeInteger(name: string, value: unknown, min: number): number {
  if (typeof value !== 'number') throw invalidType(name, 'a number', value)
  if (!Number.isSafeInteger(value) || value < min)
    throw outOfRange(name, `an integer from ${min} to 2^53 - 1`, value)
  return value
}

function checkUint64(name: string, value: unknown): bigint {
  if (typeof value !== 'bigint') return BigInt(checkSafeInteger(name, value, 0))
  if (value < 0n || value >= 2n ** 64n) throw outOfRange(name, 'from 0 to 2^64 - 1', value)
  return value
}

function checkSize(name: string, value: Uint8Array, { min = 0, max = Infinity }: SocketOption): Uint8Array {
  if (value.length >= min && value.length <= max) return value
  throw invalidValue(name, `must have ${min} to ${max} bytes; it has ${value.length}`)
}

/** Copies bytes for C to read, so that neither the caller nor another thread can resize them. */
export function copyOf(value: Uint8Array): Uint8Array {
  const copy = new Uint8Array(sizeOf(value))
  if (copy.length > 0) copy.set(value)
  return copy
}

const argumentNames = new Map<string, string>()

/** Converts an option's C name to camelCase. */
export function toArgumentName(name: string): string {
  return argumentNames.getOrInsertComputed(name, toCamelCase)
}

function toCamelCase(name: string): string {
  return name.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase())
}

/** Returns the name of an option in the namespaces; undefined if they do not have it. */
export function findArgumentName(option: number): string | undefined {
  const known = findOptionName(option)
  return known && toArgumentName(known)
}
