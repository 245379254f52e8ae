/**
 * Universally unique identifiers of 16 bytes.
 *
 * @example
 * ```ts
 * const uuid = zuuid.new()
 * zuuid.strCanonical(uuid) // '8cb3e9a9-649b-4bef-8de2-25e9c2cebb38'
 * zuuid.data(uuid)         // the same as a Buffer of 16 bytes
 * zuuid.destroy(uuid)
 * ```
 *
 * @module
 */
import { bytes, sizeOf, text } from '../common/arguments.ts'
import { invalidValue } from '../common/errors.ts'
import { adopt, destroyHandle, pointerOf } from '../handles/handle.ts'
import { copyBytes } from '../raw/binding/memory.ts'
import { C } from '../raw/index.ts'
import { cast, type Pointer } from '../raw/types.ts'
import { type Zuuid, zuuidKind } from './kind.ts'

export type { Zuuid } from './kind.ts'
export { create as new, exportTo as export }

/** The size of a UUID (`ZUUID_LEN`). */
const UUID_BYTES = 16

function pointer(self: Zuuid): Pointer<'zuuid_t'> {
  return cast<'zuuid_t'>(pointerOf(zuuidKind, self))
}

/** Checks for 16 bytes, and copies them so that the caller cannot change them. */
function checkUuidBytes(name: string, value: unknown): Uint8Array {
  const given = bytes(name, value)
  const size = sizeOf(given)
  if (size !== UUID_BYTES) throw invalidValue(name, `must have ${UUID_BYTES} bytes; it has ${size}`)
  const copy = new Uint8Array(UUID_BYTES)
  copy.set(given)
  return copy
}

/**
 * Generates a random UUID. The caller owns the result.
 *
 * C: `zuuid_new`
 */
function create(): Zuuid {
  return adopt(zuuidKind, C.zuuid_new())
}

/**
 * Creates a UUID from 16 bytes. The caller owns the result.
 *
 * C: `zuuid_new_from`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for any other size.
 */
export function newFrom(source: Uint8Array): Zuuid {
  return adopt(zuuidKind, C.zuuid_new_from(checkUuidBytes('source', source)))
}

/**
 * Destroys a UUID. Further calls do nothing.
 *
 * C: `zuuid_destroy`
 */
export function destroy(self: Zuuid | null): void {
  destroyHandle(zuuidKind, self)
}

/**
 * Sets the value from 16 bytes.
 *
 * C: `zuuid_set`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for any other size.
 */
export function set(self: Zuuid, source: Uint8Array): void {
  const uuid = pointer(self)
  C.zuuid_set(uuid, checkUuidBytes('source', source))
}

/**
 * Sets the value from a string of 32 hexadecimal digits; `-`, `{` and `}` are skipped. Unlike in C, an
 * invalid string leaves the UUID unchanged.
 *
 * C: `zuuid_set_str`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an invalid string.
 */
export function setStr(self: Zuuid, source: string): void {
  const uuid = pointer(self)
  const digits = text('source', source).replace(/[-{}]/g, '')
  if (!/^[0-9a-f]{32}$/i.test(digits)) throw invalidValue('source', 'must have 32 hexadecimal digits')
  C.zuuid_set_str(uuid, digits)
}

/**
 * Returns a copy of the 16 bytes.
 *
 * C: `zuuid_data`
 */
export function data(self: Zuuid): Buffer {
  const found = C.zuuid_data(pointer(self))
  return found ? copyBytes(found, UUID_BYTES) : Buffer.alloc(UUID_BYTES)
}

/**
 * Returns the size in bytes, which is always 16.
 *
 * C: `zuuid_size`
 */
export function size(self: Zuuid): number {
  return C.zuuid_size(pointer(self))
}

/**
 * Returns the UUID as 32 upper-case hexadecimal digits.
 *
 * C: `zuuid_str`
 */
export function str(self: Zuuid): string {
  return C.zuuid_str(pointer(self))
}

/**
 * Returns the UUID in canonical form: 8-4-4-4-12 lower-case hexadecimal digits.
 *
 * C: `zuuid_str_canonical`
 */
export function strCanonical(self: Zuuid): string {
  return C.zuuid_str_canonical(pointer(self))
}

/**
 * Copies the UUID into the first 16 bytes of `target`.
 *
 * C: `zuuid_export`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` if `target` is smaller.
 */
function exportTo(self: Zuuid, target: Uint8Array): void {
  const value = data(self)
  const destination = bytes('target', target)
  if (sizeOf(destination) < UUID_BYTES)
    throw invalidValue('target', `must have ${UUID_BYTES} bytes; it has ${sizeOf(destination)}`)
  Uint8Array.prototype.set.call(destination, value)
}

/**
 * Whether the UUID equals these 16 bytes.
 *
 * C: `zuuid_eq`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for any other size.
 */
export function eq(self: Zuuid, compare: Uint8Array): boolean {
  const uuid = pointer(self)
  return C.zuuid_eq(uuid, checkUuidBytes('compare', compare))
}

/**
 * Whether the UUID differs from these 16 bytes.
 *
 * C: `zuuid_neq`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for any other size.
 */
export function neq(self: Zuuid, compare: Uint8Array): boolean {
  const uuid = pointer(self)
  return C.zuuid_neq(uuid, checkUuidBytes('compare', compare))
}

/**
 * Copies a UUID. The caller owns the result.
 *
 * C: `zuuid_dup`
 */
export function dup(self: Zuuid): Zuuid {
  return newFrom(data(self))
}
