// The columns of a table in messages. Each is `[name, kind, data]`:
//
//   array     any typed array, as it is. NaN is a missing value
//   integer   a Float64Array of integers, which pandas gets as int64. NaN is a missing value
//   date      a Float64Array of milliseconds since 1970. NaN is a missing value
//   boolean   a Uint8Array of 0 and 1. 2 is a missing value
//   values    a list of anything, in JSON

import { types } from 'node:util'
import { areIntegers, type Column, compacted, isMarked, isMissing, markIntegers } from './columns.ts'
import { Table } from './table.ts'

type Kind = 'array' | 'integer' | 'date' | 'boolean' | 'values'
export type SentColumn = [name: string, kind: Kind, data: Column]

const MISSING = 2

export function sentColumns({ names, columns }: Table): SentColumn[] {
  return names.map((name) => [name, ...sentColumn(columns[name] ?? [])])
}

function sentColumn(column: Column): [Kind, Column] {
  // Python would get it as one value of bytes, which pandas repeats in each row
  if (Buffer.isBuffer(column))
    return ['array', new Uint8Array(column.buffer, column.byteOffset, column.length)]
  // The program may have stored fractions in it since
  if (ArrayBuffer.isView(column))
    return [isMarked(column) && areIntegers(column) ? 'integer' : 'array', column]
  const fitting = numbersOf(column)
  if (fitting !== null) return fitting
  const areInt64 = column.every((value) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value)
  if (areInt64 && column.length > 0 && !column.includes(undefined))
    return ['array', new BigInt64Array(column as bigint[])]
  return ['values', column]
}

/** Returns null unless all values that are not missing are numbers, or booleans, or dates. */
function numbersOf(column: readonly unknown[]): [Kind, Column] | null {
  const first = column.find((value) => !isMissing(value))
  const [type, areDates] = [typeof first, types.isDate(first)]
  if (!areDates && type !== 'number' && type !== 'boolean') return null
  const data = new Float64Array(column.length)
  const missing = type === 'boolean' ? MISSING : Number.NaN
  // A loop, because Array.from with a function takes many times as long
  for (let index = 0; index < data.length; index++) {
    const value = column[index]
    if (isMissing(value)) data[index] = missing
    else if (areDates ? types.isDate(value) : typeof value === type) data[index] = Number(value)
    else return null
  }
  if (type === 'boolean') return ['boolean', new Uint8Array(data)]
  return [areDates ? 'date' : areIntegers(data) ? 'integer' : 'array', data]
}

export function receivedTable(length: number, columns: readonly SentColumn[]): Table {
  return new Table(new Map(columns.map(([name, kind, data]) => [name, receivedColumn(kind, data)])), length)
}

function receivedColumn(kind: Kind, data: Column): Column {
  if (kind === 'values') return compacted(data as unknown[])
  const numbers = data as Float64Array
  if (kind === 'boolean') return listOf(numbers, (value) => (value === MISSING ? null : value === 1))
  if (kind === 'date') return listOf(numbers, (value) => (Number.isNaN(value) ? null : new Date(value)))
  if (numbers.includes(Number.NaN)) return listOf(numbers, (value) => (Number.isNaN(value) ? null : value))
  return kind === 'integer' ? markIntegers(numbers) : numbers
}

function listOf(numbers: Float64Array, convert: (value: number) => unknown): unknown[] {
  const values: unknown[] = []
  for (let index = 0; index < numbers.length; index++) values.push(convert(numbers[index] as number))
  return values
}
