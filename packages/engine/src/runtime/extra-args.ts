// Gives each call of a map the `args` that the program has passed, even if earlier calls have changed theirs.
//
// A small argument is copied for each call. That would be too slow for a large table, so the calls share one copy of
// it, unless the first call has changed that copy. A later change can only be reported, which the program asks for
// when the map ends (schedule/args-watch.ts). czmq_engine/extra_args.py follows the same rules.

import { isDeepStrictEqual } from 'node:util'
import { type DefineBody, MAX_COPIED_VALUES } from '../message/definition.ts'
import { CHANGED_ARGS } from '../message/message.ts'
import { snapshot } from '../message/snapshot.ts'

type Fields = Record<string, unknown>

/** One of the `args`. */
export class ExtraArgument {
  /** No call ever gets this value itself, unless it is a primitive. */
  readonly #original: unknown
  #state: 'unused' | 'usedOnce' | 'shared' | 'copied'
  #shared: unknown

  constructor(original: unknown, { copyArgs }: Pick<DefineBody, 'copyArgs'>) {
    this.#original = original
    this.#state = copyArgs || countValues(original) <= MAX_COPIED_VALUES ? 'copied' : 'unused'
  }

  /** Whether several calls have shared the argument, and one of them has changed it. */
  get isSpoilt(): boolean {
    return this.#state === 'shared' && !isSame(this.#original, this.#shared)
  }

  /** Returns the value for the next call. */
  take(): unknown {
    if (this.#state === 'unused') {
      this.#shared = snapshot(this.#original)
      this.#state = 'usedOnce'
    } else if (this.#state === 'usedOnce') {
      this.#state = isSame(this.#original, this.#shared) ? 'shared' : 'copied'
      if (this.#state === 'copied') this.#shared = undefined
    }
    return this.#state === 'copied' ? snapshot(this.#original) : this.#shared
  }
}

/** Throws if a call may have seen another call's change to an argument. */
export function checkUnchanged(args: readonly ExtraArgument[]): void {
  const index = args.findIndex(({ isSpoilt }) => isSpoilt)
  if (index !== -1) throw Object.assign(new Error(`args[${index}]`), { code: CHANGED_ARGS })
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null
/** Reading `constructor` is much faster than `getPrototypeOf`, but a record can have a field of that name. */
const isRecord = (value: unknown): value is Fields =>
  isObject(value) && (value.constructor === Object || Object.getPrototypeOf(value) === Object.prototype)

/** Counts the values inside a value, but stops soon after the limit. Eight bytes of an array count as one value. */
function countValues(value: unknown): number {
  if (!isObject(value)) return 1
  if (ArrayBuffer.isView(value)) return 1 + value.byteLength / 8
  const isList = Array.isArray(value) || value instanceof Map || value instanceof Set
  let count = 1
  for (const each of isList ? value : Object.values(value)) {
    count += countValues(each)
    if (count > MAX_COPIED_VALUES) break
  }
  return count
}

/** Like `isDeepStrictEqual`, but much faster for plain data, and the order of keys and members counts. */
function isSame(original: unknown, value: unknown): boolean {
  if (!isObject(original)) return Object.is(original, value)
  if (Array.isArray(original)) return Array.isArray(value) && isSameList(original, value)
  if (isRecord(original)) return isRecord(value) && isSameRecord(original, value)
  if (original instanceof Map) return value instanceof Map && isSameList([...original], [...value])
  if (original instanceof Set) return value instanceof Set && isSameList([...original], [...value])
  return isDeepStrictEqual(original, value)
}

function isSameRecord(original: Fields, record: Fields): boolean {
  const keys = Object.keys(original)
  let index = 0
  for (const key in record) {
    if (key !== keys[index] || !isSame(original[key], record[key])) return false
    index++
  }
  return index === keys.length
}

function isSameList(original: readonly unknown[], list: readonly unknown[]): boolean {
  if (original.length !== list.length) return false
  for (let index = 0; index < list.length; index++) if (!isSame(original[index], list[index])) return false
  return true
}
