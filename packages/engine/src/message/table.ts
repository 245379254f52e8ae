import { type InspectOptions, inspect } from 'node:util'
import { type Column, compactColumn, toCell, toJsonValue } from './columns.ts'
import type { TypedArray } from './nd-array.ts'

/**
 * Lets `instanceof` recognise instances of another copy of this class. An engine's runtime has its own copy,
 * and the user's modules import a second one.
 */
const BRAND = Symbol.for('czmq.engine.Table')

/** The columns of a table whose rows have this type. */
export type Columns<Row> = {
  readonly [Name in keyof Row]: [Row[Name]] extends [number]
    ? Exclude<TypedArray, BigInt64Array | BigUint64Array> | readonly number[]
    : [Extract<Row[Name], number | bigint>] extends [never]
      ? unknown extends Row[Name]
        ? Column
        : readonly Row[Name][]
      : TypedArray | readonly Row[Name][]
}

/**
 * A set of named columns of equal length. In Python it is a pandas `DataFrame`. Iteration and
 * `JSON.stringify` produce its rows.
 *
 * @example
 * ```ts
 * const table = Table.from([{ city: 'Oslo', price: 3.5 }, { city: 'Rome', price: 2 }])
 * console.log(table.columns.price, [...table])
 * ```
 */
export class Table<Row extends object = Record<string, unknown>> implements Iterable<Row> {
  /** The values by column name. Numbers are in typed arrays, unless some are missing. */
  readonly columns: Columns<Row>
  /** The names of the columns, in their order. */
  readonly names: readonly string[]
  /** The number of rows. */
  readonly length: number

  /**
   * Creates a table from a map of columns.
   *
   * @param columns the columns by name. Unlike an object, a `Map` keeps the order of names such as `'2024'`
   * @param length the number of rows, for a table without columns
   */
  constructor(columns: ReadonlyMap<string, Column>, length?: number)
  /**
   * Creates a table from an object of columns.
   *
   * @param columns maps each column name to an array or typed array. The arrays are not copied
   * @throws TypeError if a column is not an array; RangeError if the columns differ in length
   */
  constructor(columns: Columns<Row>)
  constructor(columns: Columns<Row> | ReadonlyMap<string, Column>, length?: number) {
    const entries = getColumnEntries(columns)
    this.length = length ?? entries[0]?.[1]?.length ?? 0
    for (const [name, column] of entries) checkColumn(name, column, this.length)
    this.columns = Object.freeze(Object.fromEntries(entries)) as Columns<Row>
    this.names = Object.freeze(entries.map(([name]) => name))
  }

  /**
   * Creates a table from rows. It has a column for every key that occurs in any row, and missing cells are
   * `null`.
   *
   * @throws TypeError if a row is not an object
   */
  static from<Row extends object>(rows: Iterable<Row>): Table<Row> {
    if (typeof rows !== 'object' || typeof rows?.[Symbol.iterator] !== 'function')
      throw new TypeError(
        'Table.from() takes rows, such as [{ x: 1 }, { x: 2 }]. For columns, use new Table()',
      )
    const columns = new Map<string, unknown[]>()
    let length = 0
    for (const row of rows) addRow(columns, row, length++)
    const filled = [...columns].map(
      ([name, values]) => [name, compactColumn(padWithNulls(values, length))] as const,
    )
    return new Table<Row>(new Map(filled), length)
  }

  /** Yields each row as a new object. */
  *[Symbol.iterator](): IterableIterator<Row> {
    const columns = Object.entries(this.columns) as [string, Column][]
    for (let index = 0; index < this.length; index++) {
      const row: Record<string, unknown> = {}
      for (const [name, column] of columns) row[name] = toCell(column[index])
      yield row as Row
    }
  }

  /**
   * Returns the rows for `JSON.stringify`. Integers that are too large for a number become strings, typed
   * arrays and sets become arrays, and maps become objects.
   */
  toJSON(): Record<string, unknown>[] {
    const rows = [...this] as Record<string, unknown>[]
    for (const row of rows) for (const name of this.names) row[name] = toJsonValue(row[name])
    return rows
  }

  /** Formats the table for `console.log`. */
  [inspect.custom](_depth: number, options: InspectOptions): string {
    return `Table(${this.length}) ${inspect(this.columns, { ...options, maxArrayLength: 10 })}`
  }

  /** @internal */
  get [BRAND](): true {
    return true
  }

  /** @internal */
  static [Symbol.hasInstance](value: unknown): value is Table {
    // biome-ignore lint/complexity/noThisInStatic: a subclass must match only its own instances
    const { prototype } = this
    if (typeof value !== 'object' || value === null) return false
    return prototype === Table.prototype
      ? BRAND in value
      : Object.prototype.isPrototypeOf.call(prototype, value)
  }
}

function getColumnEntries(columns: object): [string, Column][] {
  if (typeof columns !== 'object' || columns === null || Array.isArray(columns))
    throw new TypeError(
      'new Table() takes columns by name, such as { x: [1, 2] }. For rows, use Table.from()',
    )
  return Symbol.iterator in columns ? [...(columns as Map<string, Column>)] : Object.entries(columns)
}

function checkColumn(name: string, column: Column, length: number): void {
  if (typeof name !== 'string' || name === '__proto__')
    throw new TypeError(`The name of a column must be a string other than __proto__, not ${String(name)}`)
  if (!Array.isArray(column) && !(ArrayBuffer.isView(column) && 'length' in column))
    throw new TypeError(`The column ${name} must be an array or a typed array`)
  if (column.length !== length)
    throw new RangeError(`The column ${name} has ${column.length} values, but the first one has ${length}`)
}

function addRow(columns: Map<string, unknown[]>, row: object, index: number): void {
  if (typeof row !== 'object' || row === null || Symbol.iterator in row)
    throw new TypeError(`Row ${index} must be an object with a value for each column, such as { x: 1 }`)
  for (const name of Object.keys(row)) {
    const values = columns.get(name) ?? []
    if (values.length === 0) columns.set(name, values)
    padWithNulls(values, index).push((row as Record<string, unknown>)[name])
  }
}

function padWithNulls(values: unknown[], length: number): unknown[] {
  while (values.length < length) values.push(null)
  return values
}
