// A program may change a call's arguments as soon as it has made the call. So whatever reads them later needs a copy.

import { types } from 'node:util'
import { isRawJson } from '../../../shared/src/raw-json.ts'
import { isPlainPrototype } from '../common/realms.ts'
import { membersOf } from '../interface/expose.ts'
import { codecFor, MAX_VALUE_DEPTH } from '../protocol/type-codecs.ts'
import { markCopied, type SentCopies } from '../transport/attachment-copies.ts'
import { isStream } from './streams/stream-iterators.ts'

/** A batch wraps its calls' arguments in this many levels. */
const BATCH_DEPTH = 4

const privateArguments = new WeakSet<object>()
/** The results of {@link copyArguments}. They are not private, because they may contain the program's objects. */
const copiedArguments = new WeakSet<object>()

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

/**
 * Copies the data in a call's arguments, unless they are such a copy. References, streams and the program's own
 * classes are not copied.
 *
 * @param sent - The copies that the call's message already has.
 */
export function copyArguments<Args extends object>(args: Args, sent?: SentCopies): Args {
  if (isPrivate(args) || copiedArguments.has(args)) return args
  try {
    const copied = copy(args, MAX_VALUE_DEPTH + BATCH_DEPTH, sent) as Args
    if (copied !== args) copiedArguments.add(copied)
    return copied
  } catch {
    // A getter has thrown, or the value is circular. The encoder will report that
    return args
  }
}

function copy(value: unknown, levelsLeft: number, sent?: SentCopies): unknown {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return value
  if (levelsLeft === 0) throw new RangeError('The value is too deep')
  const prototype = Object.getPrototypeOf(value) as object | null
  if (isPlainPrototype(prototype)) return isOpaque(value) ? value : copyObject(value, levelsLeft - 1, sent)
  if (prototype === Array.prototype && !('toJSON' in value))
    return copyItems(value as unknown[], levelsLeft - 1, sent)
  return codecFor(prototype as object) ? value : copyBuiltIn(value, levelsLeft - 1, sent)
}

/** Whether a plain object has a meaning that its copy would lack. */
function isOpaque(value: object): boolean {
  return membersOf(value) !== null || isStream(value) || isRawJson(value)
}

function copyBuiltIn(value: object, levelsLeft: number, sent?: SentCopies): unknown {
  if (ArrayBuffer.isView(value)) return markCopied(copyView(value, sent))
  if (types.isArrayBuffer(value)) return markCopied(value.slice(0))
  if (value.constructor === Date) return new Date(value as Date)
  if (value.constructor === URL) return new URL(value as URL)

  // ZeroJSON 1.0 needs that method
  if ('toJSON' in value) return value
  if (Array.isArray(value)) return copyItems(value, levelsLeft, sent)
  if (types.isSet(value)) return new Set(copyItems(value, levelsLeft, sent))
  if (!types.isMap(value)) return value
  return new Map(
    Array.from(value, ([key, each]) => [copy(key, levelsLeft, sent), copy(each, levelsLeft, sent)]),
  )
}

function copyView(view: ArrayBufferView, sent: SentCopies | undefined): ArrayBufferView {
  if (Buffer.isBuffer(view)) {
    const memory = sent?.share(view)
    return memory ? Buffer.from(memory) : Buffer.from(view)
  }
  if (types.isTypedArray(view)) return view.slice(0)
  return new DataView(view.buffer.slice(view.byteOffset, view.byteOffset + view.byteLength))
}

function copyObject(value: object, levelsLeft: number, sent?: SentCopies): object {
  const object: Record<string, unknown> = { ...value }
  for (const key of Object.keys(object)) {
    const field = object[key]
    if (typeof field === 'object') object[key] = copy(field, levelsLeft, sent)
  }
  return object
}

function copyItems(values: Iterable<unknown>, levelsLeft: number, sent?: SentCopies): unknown[] {
  const array: unknown[] = []
  for (const each of values) array.push(copy(each, levelsLeft, sent))
  return array
}
