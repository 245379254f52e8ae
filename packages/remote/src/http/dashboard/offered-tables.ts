// Validates the tables that a service offers, and converts their values for display.

import type { Table } from '../../services/tables.ts'
import { toPlainJson } from '../plain-json.ts'
import { formatCell } from './format.ts'
import type { Cell, Column } from './views.ts'

export interface OfferedRow {
  readonly cells: ReadonlyMap<string, Cell>
  readonly problem: string | null
  /** The text that the page shows, in lower case, for filtering. */
  readonly text: string
}

export interface OfferedTable {
  readonly title: string
  readonly columns: readonly Column[]
  readonly rows: readonly OfferedRow[]
  readonly problems: number
}

/** The maximum number of tables of one instance. */
const MAX_TABLES = 20
/** The maximum number of rows of one instance. */
const MAX_ROWS = 20_000
/** The maximum number of columns of a table. */
const MAX_COLUMNS = 50
/** Longer strings are truncated with an ellipsis. */
const MAX_TEXT_LENGTH = 500
/** Objects with more fields are truncated with an ellipsis. */
const MAX_FIELDS = 50

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/**
 * Validates and converts the result of `tables()`.
 *
 * @throws Error if the result is malformed or exceeds a limit.
 */
export function parseTables(reply: unknown): OfferedTable[] {
  if (!Array.isArray(reply) || !reply.every(isTable))
    throw new Error('tables() must return a list of { title, rows }, with an object for each row')
  if (reply.length > MAX_TABLES) throw new Error(`There are more than ${MAX_TABLES} tables`)
  if (reply.reduce((sum, { rows }) => sum + rows.length, 0) > MAX_ROWS)
    throw new Error(`There are more than ${MAX_ROWS} rows`)
  return reply.map(toTable)
}

function isTable(value: unknown): value is Table {
  if (!isObject(value)) return false
  const { title, rows } = value
  return typeof title === 'string' && title !== '' && Array.isArray(rows) && rows.every(isObject)
}

function toTable({ title, rows: rawRows, units }: Table): OfferedTable {
  const rows = rawRows.map((row) => toRow(row, units))
  const names = new Set(rows.flatMap(({ cells }) => [...cells.keys()]))
  if (names.size > MAX_COLUMNS) throw new Error(`${truncate(title)} has more than ${MAX_COLUMNS} columns`)
  const columns = [...names].map((name) => ({ name, unit: unitOf(name, units) }))
  const problems = rows.filter(({ problem }) => problem !== null).length
  return { title: truncate(title), columns, rows, problems }
}

function unitOf(column: string, units: Table['units']): Column['unit'] {
  const unit = units?.[column]
  return unit === 'bytes' || unit === 'seconds' ? unit : null
}

function toRow(
  { problem: rawProblem, ...fields }: Readonly<Record<string, unknown>>,
  units: Table['units'],
): OfferedRow {
  const cells = new Map(Object.entries(fields).map(([name, value]) => [truncate(name), toCell(value)]))
  const problem = rawProblem ? formatValue(rawProblem) : null
  const texts = cells.entries().map(([name, cell]) => formatCell(cell, unitOf(name, units)))
  return { cells, problem, text: [problem, ...texts].join(' ').toLowerCase() }
}

function toCell(value: unknown): Cell {
  if (value === undefined || value === null) return null
  if (typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value))) return value
  if (!isObject(value) || Object.prototype.toString.call(value) !== '[object Object]')
    return formatValue(value)
  const fields = Object.entries(value)
  const shownFields = fields
    .slice(0, MAX_FIELDS)
    .map(([name, each]): [string, string] => [truncate(name), formatValue(each)])
  return fields.length > MAX_FIELDS
    ? [...shownFields, ['…', `${fields.length - MAX_FIELDS} more`]]
    : shownFields
}

function formatValue(value: unknown): string {
  if (typeof value === 'string') return truncate(value)
  if (typeof value !== 'object' && typeof value !== 'function') return truncate(String(value))
  if (Array.isArray(value) && value.every((each) => typeof each === 'string'))
    return truncate(value.join(', '))
  if (value instanceof Error) return truncate(value.message)
  return truncate(toPlainJson(value).replace(/^"(.*)"$/, '$1'))
}

/**
 * Truncates a string to {@link MAX_TEXT_LENGTH}, and replaces lone surrogates, which cannot be encoded in a
 * URL.
 */
export function truncate(text: string): string {
  const truncatedText = text.length > MAX_TEXT_LENGTH ? `${text.slice(0, MAX_TEXT_LENGTH)}…` : text
  return truncatedText.replace(/\p{Surrogate}/gu, '\ufffd')
}
