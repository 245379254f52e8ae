import { types } from 'node:util'
import { encodeKey, isKey, KEY_BYTES, NO_KEY } from '../../certificates/curve-keys.ts'
import {
  checkMetadataName,
  checkMetadataSize,
  checkMetadataValue,
  type Metadata,
} from '../../certificates/metadata.ts'
import { sizeOf } from '../../common/arguments.ts'
import { invalidType, invalidValue } from '../../common/errors.ts'
import { checkAwaited } from '../../common/options.ts'

/** The metadata of a certificate, as an object or as an iterable of entries, such as a Map. */
export type CertificateMetadata = Readonly<Record<string, string>> | Iterable<readonly [string, string]>

/** Validates a key, and returns it in Z85. Errors never contain the key. */
export function checkKey(name: string, value: unknown): string {
  if (typeof value !== 'string' && !types.isUint8Array(value))
    throw invalidType(name, 'a string or a Uint8Array', value)
  if (typeof value !== 'string' && sizeOf(value) !== KEY_BYTES)
    throw invalidValue(name, `must have ${KEY_BYTES} bytes; it has ${sizeOf(value)}`)
  const key = typeof value === 'string' ? value : encodeKey(value)
  if (!isKey(key)) throw invalidValue(name, 'must have 40 characters of Z85')
  if (key === NO_KEY) throw invalidValue(name, 'is all zeros, which is not a valid key')
  return key
}

/** Validates metadata, and converts it to a Map. */
export function toMetadata(value: unknown): Metadata {
  if (value === undefined) return new Map()
  if (typeof value !== 'object' || value === null) throw invalidType('metadata', 'an object or a Map', value)
  checkAwaited('metadata', value)
  const entries = Symbol.iterator in value ? (value as Iterable<unknown>) : Object.entries(value)
  const metadata = new Map<string, string>()
  for (const entry of entries) {
    if (!Array.isArray(entry))
      throw invalidType('metadata', 'an object, or entries of names and values', entry)
    metadata.set(checkMetadataName(entry[0]), checkMetadataValue(entry[1]))
  }
  checkMetadataSize(metadata)
  return metadata
}

export function checkBoolean(name: string, value: unknown): boolean {
  if (typeof value !== 'boolean') throw invalidType(name, 'a boolean', value)
  return value
}
