// Helpers for table columns.

import { types } from 'node:util'
import type { TypedArray } from './nd-array.ts'

/**
 * The values of a column: a typed array if all of them are numbers, otherwise an array, with `null` for
 * missing values.
 */
export type Column = TypedArray | readonly unknown[]

/**
 * The key under which a column stores its pandas dtype. The symbol is registered, because an engine loads two
 * copies of this module.
 */
const TYPE = Symbol.for('czmq.engine.type')

/** Tags a column with its pandas dtype, which cannot be inferred from missing values or whole numbers. */
export function withType<T extends Column>(column: T, type: string): T {
  return Object.defineProperty(column, TYPE, { value: type, configurable: true })
}

export function typeOf(column: Column): string | undefined {
  return (column as { [TYPE]?: string })[TYPE]
}

/** Returns whether every value is a safe integer or NaN. */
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

/**
 * Returns a typed array if all values are numbers. Otherwise returns the same array, with missing values
 * replaced by null.
 */
export function compacted(values: unknown[]): Column {
  let areNumbers = values.length > 0
  for (let index = 0; index < values.length; index++) {
    if (isMissing(values[index])) values[index] = null
    if (typeof values[index] !== 'number') areNumbers = false
  }
  if (!areNumbers) return values
  const numbers = new Float64Array(values as number[])
  return areIntegers(numbers) ? withType(numbers, 'int64') : numbers
}

/**
 * Converts a column value for use in a row: a safe bigint becomes a number, and a missing value becomes null.
 */
export function cellOf(value: unknown): unknown {
  if (typeof value === 'bigint' && Number.isSafeInteger(Number(value))) return Number(value)
  return isMissing(value) ? null : value
}

/**
 * Converts a cell for `JSON.stringify`, which rejects bigints, writes typed arrays as objects, and writes
 * sets and maps as `{}`.
 */
export function jsonOf(value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return value
  if (types.isNumberObject(value)) return Number(value)
  if (types.isMap(value)) return mapJson(value)
  if (Array.isArray(value) || types.isSet(value) || (ArrayBuffer.isView(value) && 'length' in value))
    return Array.from(value as ArrayLike<unknown>, jsonOf)
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, jsonOf(each)]))
}

/**
 * Converts a map to an object, or to an array of `[key, value]` if its keys cannot be distinct property
 * names.
 */
function mapJson(map: ReadonlyMap<unknown, unknown>): unknown {
  const entries = [...map].map(([key, value]) => [jsonOf(key), jsonOf(value)] as const)
  const arePrimitive = entries.every(([key]) => Object(key) !== key)
  const areNames = arePrimitive && new Set(entries.map(([key]) => String(key))).size === map.size
  return areNames ? Object.fromEntries(entries) : entries
}
