import { isUtf8 } from 'node:buffer'
import { types } from 'node:util'
import { CzmqError, invalidType, invalidValue } from '../../common/errors.ts'
import { domainNames } from '../../guards/domain-names.ts'
import { failure } from '../../guards/failure.ts'
import { copyOf, encode } from '../../guards/option-values.ts'
import { writeOption } from '../../guards/option-writing.ts'
import { MECHANISM, ZAP_DOMAIN } from '../../raw/generated/constants.ts'
import { C } from '../../raw/index.ts'
import { KEY_TEXT_SIZE, readBytes, readInt64, readInteger } from '../../raw/io/socket-option-access.ts'
import type { SocketOption } from '../../raw/io/socket-options.ts'
import type { Pointer } from '../../raw/types.ts'
import type { OptionProperty } from './table.ts'

/** The JavaScript value of an option. */
export type OptionValue = number | boolean | string | Buffer | null

const UNSET_KEY = '0'.repeat(KEY_TEXT_SIZE - 1)

/** Whether libzmq cannot read the option, so that the value that was set has to be remembered. */
export function isWriteOnly({ access, unreadable }: SocketOption): boolean {
  return access === 'w' || unreadable === true
}

/** Returns the default of an option that libzmq cannot read. */
export function initialValue({ option, defaultFlag }: OptionProperty): OptionValue {
  return option.type === 'flag' ? (defaultFlag?.() ?? false) : null
}

/** Reads an option from libzmq. */
export function read(pointer: Pointer, name: string, property: OptionProperty): OptionValue {
  const { type } = property.option
  if (property.mechanism !== undefined && readInteger(pointer, MECHANISM) !== property.mechanism) return null
  if (type === 'text' || type === 'bytes' || type === 'key') return readText(pointer, name, property)
  const value = readNumber(pointer, name, property.option)
  if (type === 'flag') return value !== 0
  return property.valueNames ? (property.valueNames[value] ?? null) : value
}

function readNumber(pointer: Pointer, name: string, option: SocketOption): number {
  const wide = option.type === 'int64' || option.type === 'uint64'
  const value = wide ? readInt64(pointer, numberOf(option)) : readInteger(pointer, numberOf(option))
  if (value === null) throw optionError('zmq_getsockopt', name, option)
  return Number(typeof value === 'bigint' && option.type === 'uint64' ? BigInt.asUintN(64, value) : value)
}

function readText(
  pointer: Pointer,
  name: string,
  { option, binary }: OptionProperty,
): string | Buffer | null {
  const domainName = option.number === ZAP_DOMAIN ? domainNames.get(pointer) : undefined
  if (domainName) return domainName
  const value = readBytes(pointer, numberOf(option), option.type === 'key' ? [KEY_TEXT_SIZE] : undefined)
  if (value === null) throw optionError('zmq_getsockopt', name, option)
  const content = option.type !== 'bytes' && value.at(-1) === 0 ? value.subarray(0, -1) : value
  if (content.length === 0) return null
  if (binary) return Buffer.from(content)
  const text = content.toString()
  return option.type === 'key' && text === UNSET_KEY ? null : text
}

/** Writes an option to libzmq, and returns its new value. */
export function write(pointer: Pointer, name: string, property: OptionProperty, value: unknown): OptionValue {
  const { option, valueNames } = property
  if (option.type === 'flag' && typeof value !== 'boolean') throw invalidType(name, 'a boolean', value)
  const encoded = encode(
    name,
    valueNames ? indexOf(name, valueNames, value) : coerceValue(name, option, value),
    option,
  )
  if (writeOption(pointer, numberOf(option), name, encoded) === -1)
    throw optionError('zmq_setsockopt', name, option)
  return option.type === 'frame' ? Buffer.from(encoded) : decodeValue(option, value, encoded)
}

const KEY_BYTES = 32

/** Converts the other forms that zeromq.js accepts: bytes instead of a string, and a key as 32 bytes. */
function coerceValue(name: string, { type }: SocketOption, value: unknown): unknown {
  if (!types.isUint8Array(value) || (type !== 'text' && type !== 'key')) return value
  const bytes = Buffer.from(copyOf(value))
  if (type === 'key' && bytes.length === KEY_BYTES) return encodeZ85(bytes)
  if (!isUtf8(bytes)) throw invalidValue(name, 'must be text in UTF-8')
  // Strip a trailing NUL or line break from a key: C programs save keys with the NUL, and editors add a line
  // break
  return type === 'key' ? bytes.toString().replace(/(?:\0|\r?\n)$/, '') : bytes.toString()
}

function encodeZ85(key: Uint8Array): string {
  const text = Buffer.alloc(KEY_TEXT_SIZE)
  C.zmq_z85_encode(text, key, key.length)
  return text.toString('latin1', 0, KEY_TEXT_SIZE - 1)
}

function decodeValue({ type }: SocketOption, value: unknown, encoded: Uint8Array): OptionValue {
  if (type === 'flag') return encoded[0] !== 0
  if (type === 'bytes' || type === 'text' || type === 'key') return Buffer.from(encoded).toString() || null
  return Number(value)
}

function indexOf(name: string, names: readonly (string | null)[], value: unknown): number {
  if (typeof value !== 'string') throw invalidType(name, 'a string', value)
  const index = names.indexOf(value)
  if (index < 0) throw invalidValue(name, `must be one of ${names.join(', ')}`)
  return index
}

/** Unsets an option that has a value. */
export function unset(pointer: Pointer, name: string, { option, canUnset }: OptionProperty): void {
  if (!canUnset) throw invalidValue(name, 'cannot be unset once it has a value')
  if (writeOption(pointer, numberOf(option), name, null) === -1)
    throw optionError('zmq_setsockopt', name, option)
}

/** Whether an option can be `null`. */
export function isNullable({ option, valueNames }: OptionProperty): boolean {
  return !valueNames && ['text', 'bytes', 'key', 'frame'].includes(option.type)
}

function numberOf({ number }: SocketOption): number {
  return number ?? -1
}

/** Returns the error for the call that has just failed. */
function optionError(syscall: string, name: string, { optional }: SocketOption): CzmqError {
  const { code, message, errno = 0 } = failure(syscall)
  if (code !== 'EINVAL' || !optional) return new CzmqError(code, `${message} of ${name}`, { errno, syscall })
  return new CzmqError('ENOTSUP', `The loaded libzmq does not have the option ${name}`, { errno, syscall })
}
