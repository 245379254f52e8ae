// Wrappers that mark a number as a Python float, or an array as a Python tuple. Only a Pyro gateway receives
// these marks. Other peers, and plain JSON, get the bare number or array.

import { isPlainPrototype } from '../common/realms.ts'
import { MAX_VALUE_DEPTH } from './type-codecs.ts'

/** Whether the program has created a marked value. Until then, results need not be searched for marks. */
let hasMarkedValues = false

/** A value whose class determines how it is sent. */
export class MarkedValue<Value> {
  declare readonly value: Value

  constructor(value: Value) {
    this.value = value
    hasMarkedValues = true
  }
}

export class Float extends MarkedValue<number> {
  toJSON(): number {
    return this.value
  }
}

export class Tuple<Item = unknown> extends MarkedValue<readonly Item[]> {
  toJSON(): readonly Item[] {
    return this.value
  }
}

/** The keys that lead from the outermost value to a marked value inside it. */
export type MarkPath = readonly string[]

/**
 * Returns a value without its marks, so that a schema can check it. Adds the paths of the marks to `marks`,
 * innermost first.
 */
export function removeMarks(value: unknown, marks: MarkPath[]): unknown {
  return hasMarkedValues ? unmarkValue(value, [], { marks, ancestors: new Set() }) : value
}

function unmarkValue(
  value: unknown,
  path: MarkPath,
  search: { marks: MarkPath[]; ancestors: Set<unknown> },
): unknown {
  const { marks, ancestors } = search
  if (ancestors.has(value) || path.length > MAX_VALUE_DEPTH) return value
  ancestors.add(value)
  const isMarked = value instanceof Float || value instanceof Tuple
  const plain: unknown = isMarked ? value.value : value
  let copy: object | undefined
  for (const [key, each] of isContainer(plain) ? Object.entries(plain) : []) {
    const unmarkedValue = typeof each === 'object' ? unmarkValue(each, [...path, key], search) : each
    if (Object.is(unmarkedValue, each)) continue
    copy ??= Array.isArray(plain) ? [...plain] : { ...(plain as object) }
    Reflect.set(copy, key, unmarkedValue)
  }
  ancestors.delete(value)
  if (isMarked) marks.push(path)
  return copy ?? plain
}

/**
 * Puts back, in place, the marks that {@link removeMarks} has removed. A path is skipped if the schema's
 * output no longer has a number or an array there.
 */
export function restoreMarks(value: unknown, marks: readonly MarkPath[]): unknown {
  return marks.reduce(restoreMark, value)
}

function restoreMark(value: unknown, [key, ...others]: MarkPath): unknown {
  if (key === undefined && typeof value === 'number') return new Float(value)
  if (key === undefined) return Array.isArray(value) ? new Tuple(value) : value
  if (isContainer(value) && Object.hasOwn(value, key))
    Reflect.set(value, key, restoreMark(Reflect.get(value, key), others))
  return value
}

function isContainer(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false
  return Array.isArray(value) || isPlainPrototype(Object.getPrototypeOf(value) as object | null)
}
