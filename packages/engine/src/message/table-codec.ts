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
  const all = (fits: (value: unknown) => boolean) =>
    column.some(fits) && column.every((value) => isMissing(value) || fits(value))
  const numbers = (missing: number) =>
    Array.from(column, (value) => (isMissing(value) ? missing : Number(value)))
  if (all(types.isDate)) return ['date', new Float64Array(numbers(Number.NaN))]
  if (all((value) => typeof value === 'boolean')) return ['boolean', new Uint8Array(numbers(MISSING))]
  if (all((value) => typeof value === 'number')) {
    const data = new Float64Array(numbers(Number.NaN))
    return [areIntegers(data) ? 'integer' : 'array', data]
  }
  const areInt64 = column.every((value) => typeof value === 'bigint' && BigInt.asIntN(64, value) === value)
  if (areInt64 && column.length > 0 && !column.includes(undefined))
    return ['array', new BigInt64Array(column as bigint[])]
  return ['values', column]
}

export function receivedTable(length: number, columns: readonly SentColumn[]): Table {
  return new Table(new Map(columns.map(([name, kind, data]) => [name, receivedColumn(kind, data)])), length)
}

function receivedColumn(kind: Kind, data: Column): Column {
  if (kind === 'values') return compacted(data as unknown[])
  const numbers = data as Float64Array
  if (kind === 'boolean') return Array.from(numbers, (value) => (value === MISSING ? null : value === 1))
  if (kind === 'date') return Array.from(numbers, (value) => (Number.isNaN(value) ? null : new Date(value)))
  if (numbers.includes(Number.NaN))
    return Array.from(numbers, (value) => (Number.isNaN(value) ? null : value))
  return kind === 'integer' ? markIntegers(numbers) : numbers
}
