// Argument checks that run before C is called. They do not rely on anything that a caller could redefine,
// such as `instanceof` or an object's own `byteLength`.

import { types } from 'node:util'
import { invalidType, invalidValue, outOfRange } from './errors.ts'

export const INT_MIN = -(2 ** 31)
export const INT_MAX = 2 ** 31 - 1

const byteLengthOf = builtInGetter('byteLength')
const bufferOf = builtInGetter('buffer')
const byteOffsetOf = builtInGetter('byteOffset')

/** Returns the getter that all typed arrays inherit for a property. */
function builtInGetter<Name extends keyof Uint8Array>(name: Name): (this: Uint8Array) => Uint8Array[Name] {
  const descriptor = Object.getOwnPropertyDescriptor(Object.getPrototypeOf(Uint8Array.prototype), name)
  return descriptor?.get as (this: Uint8Array) => Uint8Array[Name]
}

/** Checks for an integer from `min` to `max`. The default range is that of a C `int`. */
export function integer(name: string, value: unknown, min: number = INT_MIN, max: number = INT_MAX): number {
  if (typeof value !== 'number') throw invalidType(name, 'a number', value)
  if (!Number.isInteger(value) || value < min || value > max) {
    throw outOfRange(name, `an integer from ${min} to ${max}`, value)
  }
  return value
}

/** Checks for a string without NUL, because C would silently cut the string at a NUL. */
export function text(name: string, value: unknown): string {
  if (typeof value !== 'string') throw invalidType(name, 'a string', value)
  if (value.includes('\0'))
    throw invalidValue(name, 'must not contain a NUL character; send binary as a frame')
  return value
}

/** Like {@link text}, but also requires 1 to `max` bytes of UTF-8. */
export function boundedText(name: string, value: unknown, max: number): string {
  const checked = text(name, value)
  const size = Buffer.byteLength(checked)
  if (size === 0 || size > max)
    throw invalidValue(name, `must have 1 to ${max} bytes of UTF-8; it has ${size}`)
  return checked
}

/** Checks for a Uint8Array, which includes Buffer. */
export function bytes(name: string, value: unknown): Uint8Array {
  if (!types.isUint8Array(value)) throw invalidType(name, 'a Uint8Array', value)
  return value
}

/**
 * Returns the real size of a Uint8Array, ignoring overridden properties. Returns 0 if its buffer is detached.
 */
export function sizeOf(value: Uint8Array): number {
  return byteLengthOf.call(value)
}

/** Returns bytes that are to be sent. A detached buffer looks empty, and would arrive as an empty frame. */
export function refuseDetached(name: string, value: Uint8Array): Uint8Array {
  if (sizeOf(value) > 0 || !(bufferOf.call(value) as ArrayBuffer).detached) return value
  throw invalidValue(
    name,
    'has a buffer that was released or transferred before it was sent. Release it only after the call has finished',
  )
}

/**
 * Returns a plain Uint8Array over the same memory, without overridden properties. It is empty if the buffer
 * is detached.
 */
export function plainView(value: Uint8Array): Uint8Array {
  const size = sizeOf(value)
  return size === 0 ? new Uint8Array(0) : new Uint8Array(bufferOf.call(value), byteOffsetOf.call(value), size)
}

/** Checks for a Uint8Array, or encodes a string as UTF-8. NUL is allowed, because C receives the size. */
export function bytesOrText(name: string, value: unknown): Uint8Array {
  if (typeof value === 'string') return Buffer.from(value)
  if (!types.isUint8Array(value)) throw invalidType(name, 'a string or a Uint8Array', value)
  return value
}

/** Checks for a string and encodes it as UTF-8. NUL is allowed, because C receives the size. */
export function utf8(name: string, value: unknown): Buffer {
  if (typeof value !== 'string') throw invalidType(name, 'a string', value)
  return Buffer.from(value)
}

/** Checks for a boolean, or 1 or 0 as in C. */
export function flag(name: string, value: unknown): 0 | 1 {
  if (value === true || value === 1) return 1
  if (value === false || value === 0) return 0
  throw typeof value === 'number'
    ? outOfRange(name, 'true, false, 1 or 0', value)
    : invalidType(name, 'a boolean, 1 or 0', value)
}

/**
 * Checks for a duration of at least `min` milliseconds; -1 means no limit. A positive fraction is rounded up,
 * so that a wait does not end before its deadline.
 */
export function milliseconds(name: string, value: unknown, min = -1): number {
  return integer(name, typeof value === 'number' && value > 0 ? Math.ceil(value) : value, min)
}

/** Checks for a non-null C pointer, which `C` represents as a bigint. */
export function address(name: string, value: unknown): bigint {
  if (typeof value !== 'bigint') throw invalidType(name, 'a pointer of the raw layer (a bigint)', value)
  if (value <= 0n || value >= 2n ** 64n) throw outOfRange(name, 'the address of a C object', value)
  return value
}

/** Checks for the form `transport://address`. A port, if present, must be from 0 to 65535. */
export function endpoint(name: string, value: unknown): string {
  const checked = text(name, value)
  if (!/^[a-z][a-z0-9+.-]*:\/\/./is.test(checked)) {
    throw invalidValue(name, "must be like 'tcp://127.0.0.1:5555', 'ipc:///tmp/socket' or 'inproc://name'")
  }
  const port = /^(?:tcp|udp|ws|wss):\/\/.*:(\d+)(?:\/.*)?$/is.exec(checked)?.[1]
  if (port !== undefined && Number(port) > 65535)
    throw outOfRange(`${name}'s port`, '0 to 65535', Number(port))
  if (/^(norm|e?pgm):/i.test(checked)) throw invalidValue(name, UNSAFE_TRANSPORT)
  return checked
}

/**
 * With these transports, a bad interface, rate or packet size aborts or hangs the process
 * (`session_base.cpp:723`, `rate_control.c:45`).
 */
const UNSAFE_TRANSPORT =
  'uses a transport (norm, pgm) with which libzmq can abort the process; if you need it, call the functions of C directly'
