import { types } from 'node:util'
import { address, bytes, integer, sizeOf, text } from '../common/arguments.ts'
import { invalidType, invalidValue, outOfRange } from '../common/errors.ts'
import { listFrames, readContent } from '../handles/frame-content.ts'
import { pointerOf } from '../handles/handle.ts'
import { zframeKind, zmsgKind } from '../handles/message-kinds.ts'
import { cast, type Pointer } from '../raw/types.ts'

/**
 * Converts the values that `send` and `bsend` encode in the same way, and that `recv` and `brecv` decode in
 * the same way.
 */

const MAX_SAFE_BIGINT = BigInt(Number.MAX_SAFE_INTEGER)
const UINT64_MAX = 2n ** 64n - 1n
const UUID_PATTERN = /^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$/i
/** The size of a pointer on every supported platform. */
export const POINTER_SIZE = 8

/** Checks for an integer from 0 to 2⁶⁴−1. */
export function checkUint64(name: string, value: unknown): bigint {
  if (typeof value === 'bigint') {
    if (value < 0n || value > UINT64_MAX) throw outOfRange(name, 'an integer from 0 to 2^64-1', value)
    return value
  }
  return BigInt(integer(name, value, 0, Number(MAX_SAFE_BIGINT)))
}

/** Checks and copies bytes, so that their size cannot change later. A detached buffer gives an empty copy. */
export function checkAndCopy(name: string, value: unknown): Buffer {
  const given = bytes(name, value)
  const copy = Buffer.alloc(sizeOf(given))
  if (copy.length > 0) copy.set(given)
  return copy
}

/** Converts a UUID, given as a string or as bytes, to 16 bytes. */
export function encodeUuid(name: string, value: unknown): Buffer {
  if (typeof value === 'string') {
    if (!UUID_PATTERN.test(value)) throw invalidValue(name, 'must be a UUID of 32 hexadecimal digits')
    return Buffer.from(value.replaceAll('-', ''), 'hex')
  }
  const copy = checkAndCopy(name, value)
  if (copy.length !== 16) throw invalidValue(name, `must have the 16 bytes of a UUID; it has ${copy.length}`)
  return copy
}

/** Formats 16 bytes as a UUID string. */
export function formatUuid(frame: Buffer): string {
  return frame.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

/** Encodes a pointer in native byte order; `null` becomes 0. */
export function encodePointer(name: string, value: unknown): Buffer {
  return Buffer.from(BigUint64Array.of(value === null ? 0n : address(name, value)).buffer)
}

/** Decodes a pointer in native byte order; 0 becomes `null`. */
export function decodePointer(frame: Buffer): Pointer | null {
  const [value = 0n] = new BigUint64Array(new Uint8Array(frame).buffer)
  return value === 0n ? null : (value as Pointer)
}

/** Returns a copy of a zframe's content. */
export function copyFrame(name: string, value: unknown): Buffer {
  return readContent(cast<'zframe_t'>(pointerOf(zframeKind, value, name)))
}

/** Returns a copy of each frame of a zmsg. */
export function copyMessageFrames(name: string, value: unknown): Buffer[] {
  return listFrames(cast<'zmsg_t'>(pointerOf(zmsgKind, value, name))).map(readContent)
}

/**
 * Encodes a Map as `zhashx_pack` does: a 4-byte count, then each key with a 1-byte length and its value with
 * a 4-byte length.
 */
export function encodeHash(name: string, value: unknown): Buffer {
  const parts: Buffer[] = [encodeUint32(0)]
  listEntries(name, value).forEach(([key, each], index) => {
    const keyBytes = Buffer.from(text(`${name}'s name`, key))
    if (keyBytes.length === 0 || keyBytes.length > 255) {
      throw invalidValue(`${name}'s name`, `must have 1 to 255 bytes of UTF-8; it has ${keyBytes.length}`)
    }
    const content = Buffer.from(text(`${name}'s value`, each))
    parts.push(Buffer.of(keyBytes.length), keyBytes, encodeUint32(content.length), content)
    parts[0]?.writeUInt32BE(index + 1)
  })
  return Buffer.concat(parts)
}

/** Encodes a 4-byte integer in network byte order. */
export function encodeUint32(value: number): Buffer {
  const buffer = Buffer.alloc(4)
  buffer.writeUInt32BE(value)
  return buffer
}

/** Returns the entries of a Map, ignoring overridden methods. */
function listEntries(name: string, value: unknown): [unknown, unknown][] {
  if (!types.isMap(value)) throw invalidType(name, 'a Map of strings', value)
  const entries: [unknown, unknown][] = []
  Map.prototype.forEach.call(value, (each, key) => entries.push([key, each]))
  return entries
}
