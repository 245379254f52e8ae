// The columns of tables.

import type { TypedArray } from './nd-array.ts'

/** The values of a column: a typed array if all of them are numbers, otherwise an array, with `null` for missing values. */
export type Column = TypedArray | readonly unknown[]

/** Marks a Float64Array that pandas gets as int64. It is registered, because an engine has two copies of this file. */
const INTEGERS = Symbol.for('czmq.engine.integers')

export function markIntegers(values: Float64Array): Float64Array {
  return Object.defineProperty(values, INTEGERS, { value: true })
}

export function isMarked(column: Column): column is Float64Array {
  return INTEGERS in column
}

/** Whether all values are integers that a number holds exactly, or NaN. */
export function areIntegers(values: Float64Array): boolean {
  for (let index = 0; index < values.length; index++) {
    const value = values[index]
    if (!Number.isSafeInteger(value) && !Number.isNaN(value)) return false
  }
  return true
}

export function isMissing(value: unknown): boolean {
  return value === null || value === undefined || Number.isNaN(value)
}

/** Returns a typed array if the values allow it. Otherwise the array itself, whose missing values become null. */
export function compacted(values: unknown[]): Column {
  let areNumbers = values.length > 0
  for (let index = 0; index < values.length; index++) {
    if (isMissing(values[index])) values[index] = null
    if (typeof values[index] !== 'number') areNumbers = false
  }
  if (!areNumbers) return values
  const numbers = new Float64Array(values as number[])
  return areIntegers(numbers) ? markIntegers(numbers) : numbers
}

/** A value as a row has it. */
export function cellOf(value: unknown): unknown {
  if (typeof value === 'bigint' && Number.isSafeInteger(Number(value))) return Number(value)
  return isMissing(value) ? null : value
}

/** A cell for `JSON.stringify`, which refuses bigints, and writes typed arrays as objects. */
export function jsonOf(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return value
  if (Array.isArray(value) || (ArrayBuffer.isView(value) && 'length' in value))
    return Array.from(value as ArrayLike<unknown>, jsonOf)
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, jsonOf(each)]))
}
