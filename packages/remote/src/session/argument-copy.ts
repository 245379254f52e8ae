// A program may change a call's arguments as soon as it has made the call. So whatever reads them later needs a copy.

import { types } from 'node:util'
import { isRawJson } from '../../../shared/src/raw-json.ts'
import { isPlainPrototype } from '../common/realms.ts'
import { membersOf } from '../interface/expose.ts'
import { codecFor, MAX_VALUE_DEPTH } from '../protocol/type-codecs.ts'
import { isStream } from './streams/stream-iterators.ts'

/** A batch wraps its calls' arguments in this many levels. */
const BATCH_DEPTH = 4

const privateArguments = new WeakSet<object>()

/** Declares that nothing will change these arguments, as when they are forwarded. They are then never copied. */
export function markPrivate<Args extends object>(args: Args): Args {
  // A peer can send any value as arguments
  if (Object(args) === args) privateArguments.add(args)
  return args
}

/** Whether {@link markPrivate} has marked these arguments. */
export function isPrivate(args: object): boolean {
  return privateArguments.has(args)
}

/** Copies the data in a call's arguments. References, streams and the program's own classes are not copied. */
export function copyArguments<Args extends object>(args: Args): Args {
  if (isPrivate(args)) return args
  try {
    return copy(args, MAX_VALUE_DEPTH + BATCH_DEPTH) as Args
  } catch {
    // A getter has thrown, or the value is circular. The encoder will report that
    return args
  }
}

function copy(value: unknown, levelsLeft: number): unknown {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return value
  if (levelsLeft === 0) throw new RangeError('The value is too deep')
  const prototype = Object.getPrototypeOf(value) as object | null
  if (isPlainPrototype(prototype)) return isOpaque(value) ? value : copyObject(value, levelsLeft - 1)
  if (prototype === Array.prototype && !('toJSON' in value))
    return copyItems(value as unknown[], levelsLeft - 1)
  return codecFor(prototype as object) ? value : copyBuiltIn(value, levelsLeft - 1)
}

/** Whether a plain object has a meaning that its copy would lack. */
function isOpaque(value: object): boolean {
  return membersOf(value) !== null || isStream(value) || isRawJson(value)
}

function copyBuiltIn(value: object, levelsLeft: number): unknown {
  if (Buffer.isBuffer(value)) return Buffer.from(value)
  if (types.isTypedArray(value) || types.isArrayBuffer(value)) return value.slice(0)
  if (types.isDataView(value))
    return new DataView(value.buffer.slice(value.byteOffset, value.byteOffset + value.byteLength))
  if (value.constructor === Date) return new Date(value as Date)
  if (value.constructor === URL) return new URL(value as URL)

  // ZeroJSON 1.0 needs that method
  if ('toJSON' in value) return value
  if (Array.isArray(value)) return copyItems(value, levelsLeft)
  if (types.isSet(value)) return new Set(copyItems(value, levelsLeft))
  if (!types.isMap(value)) return value
  return new Map(Array.from(value, ([key, each]) => [copy(key, levelsLeft), copy(each, levelsLeft)]))
}

function copyObject(value: object, levelsLeft: number): object {
  const object: Record<string, unknown> = { ...value }
  for (const key of Object.keys(object)) {
    const field = object[key]
    if (typeof field === 'object') object[key] = copy(field, levelsLeft)
  }
  return object
}

function copyItems(values: Iterable<unknown>, levelsLeft: number): unknown[] {
  const array: unknown[] = []
  for (const each of values) array.push(copy(each, levelsLeft))
  return array
}
