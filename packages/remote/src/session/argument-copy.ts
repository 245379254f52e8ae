import { types } from 'node:util'
import { isRawJson } from '../../../shared/src/raw-json.ts'
import { isPlainPrototype } from '../common/realms.ts'
import { membersOf } from '../interface/expose.ts'
import { codecFor } from '../protocol/type-codecs.ts'
import { isStream } from './streams/stream-iterators.ts'

/** The copy of each visited object, so that circular values end. */
type Copies = Map<object, unknown>

/**
 * Copies the data in the arguments of a call that cannot be encoded yet, because its caller may change them
 * meanwhile. References, streams and instances of classes are not copied.
 */
export function copyArguments<Args>(args: Args): Args {
  try {
    return copy(args, new Map()) as Args
  } catch {
    // A getter has thrown, or the value is too deep. The encoder will report that
    return args
  }
}

function copy(value: unknown, copies: Copies): unknown {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return value
  if (copies.has(value)) return copies.get(value)
  const prototype = Object.getPrototypeOf(value) as object | null
  if (isPlainPrototype(prototype))
    return membersOf(value) || isStream(value) || isRawJson(value) ? value : copyObject(value, copies)
  if (codecFor(prototype as object)) return value

  if (Buffer.isBuffer(value)) return Buffer.from(value)
  if (types.isTypedArray(value) || types.isArrayBuffer(value)) return value.slice(0)
  if (types.isDataView(value))
    return new DataView(value.buffer.slice(value.byteOffset, value.byteOffset + value.byteLength))

  // ZeroJSON 1.0 needs that method
  if ('toJSON' in value) return value
  if (Array.isArray(value)) return copyArray(value, copies)
  if (types.isMap(value)) return copyMap(value, copies)
  return types.isSet(value) ? copySet(value, copies) : value
}

function copyObject(value: object, copies: Copies): object {
  const object: Record<string, unknown> = { ...value }
  copies.set(value, object)
  for (const key of Object.keys(object)) object[key] = copy(object[key], copies)
  return object
}

function copyArray(values: readonly unknown[], copies: Copies): unknown[] {
  const array: unknown[] = []
  copies.set(values, array)
  for (const each of values) array.push(copy(each, copies))
  return array
}

function copyMap(entries: ReadonlyMap<unknown, unknown>, copies: Copies): Map<unknown, unknown> {
  const map = new Map<unknown, unknown>()
  copies.set(entries, map)
  for (const [key, value] of entries) map.set(copy(key, copies), copy(value, copies))
  return map
}

function copySet(values: ReadonlySet<unknown>, copies: Copies): Set<unknown> {
  const set = new Set<unknown>()
  copies.set(values, set)
  for (const each of values) set.add(copy(each, copies))
  return set
}
