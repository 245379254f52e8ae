// Checks the tables that a service offers, and reduces their values to what the page can show.

import type { Table } from '../../services/tables.ts'
import { jsonOf } from '../plain-json.ts'
import type { Cell, Column } from './views.ts'

export interface OfferedRow {
  readonly cells: ReadonlyMap<string, Cell>
  readonly problem: string | null
  /** The row's text in lower case, for filtering. */
  readonly text: string
}

export interface OfferedTable {
  readonly title: string
  readonly columns: readonly Column[]
  readonly rows: readonly OfferedRow[]
  readonly problems: number
}

/** The limits for one instance. */
const [MOST_TABLES, MOST_ROWS, MOST_COLUMNS] = [20, 20_000, 50]
/** Longer strings, and objects with more fields, are truncated with an ellipsis. */
const [LONGEST_TEXT, MOST_FIELDS] = [500, 50]

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/**
 * Validates and converts the result of `tables()`.
 *
 * @throws Error if the result is malformed or exceeds a limit.
 */
export function offeredTables(reply: unknown): OfferedTable[] {
  if (!Array.isArray(reply) || !reply.every(isTable))
    throw new Error('tables() must return a list of { title, rows }, with an object for each row')
  if (reply.length > MOST_TABLES) throw new Error(`There are more than ${MOST_TABLES} tables`)
  if (reply.reduce((sum, { rows }) => sum + rows.length, 0) > MOST_ROWS)
    throw new Error(`There are more than ${MOST_ROWS} rows`)
  return reply.map(tableOf)
}

function isTable(value: unknown): value is Table {
  if (!isObject(value)) return false
  const { title, rows } = value
  return typeof title === 'string' && title !== '' && Array.isArray(rows) && rows.every(isObject)
}

function tableOf({ title, rows: given, units }: Table): OfferedTable {
  const rows = given.map(rowOf)
  const names = new Set(rows.flatMap(({ cells }) => [...cells.keys()]))
  if (names.size > MOST_COLUMNS) throw new Error(`${shortened(title)} has more than ${MOST_COLUMNS} columns`)
  const columns = [...names].map((name): Column => {
    const unit = units?.[name]
    return { name, unit: unit === 'bytes' || unit === 'seconds' ? unit : null }
  })
  const problems = rows.filter(({ problem }) => problem !== null).length
  return { title: shortened(title), columns, rows, problems }
}

function rowOf({ problem: given, ...fields }: Readonly<Record<string, unknown>>): OfferedRow {
  const cells = new Map(Object.entries(fields).map(([name, value]) => [shortened(name), cellOf(value)]))
  const problem = given ? textOf(given) : null
  return { cells, problem, text: [problem, ...cells.values()].join(' ').toLowerCase() }
}

function cellOf(value: unknown): Cell {
  if (value === undefined || value === null) return null
  if (typeof value === 'boolean' || (typeof value === 'number' && Number.isFinite(value))) return value
  if (!isObject(value) || Object.prototype.toString.call(value) !== '[object Object]') return textOf(value)
  const fields = Object.entries(value)
  const shown = fields
    .slice(0, MOST_FIELDS)
    .map(([name, each]): [string, string] => [shortened(name), textOf(each)])
  return fields.length > MOST_FIELDS ? [...shown, ['…', `${fields.length - MOST_FIELDS} more`]] : shown
}

function textOf(value: unknown): string {
  if (typeof value === 'string') return shortened(value)
  if (typeof value !== 'object' && typeof value !== 'function') return shortened(String(value))
  if (Array.isArray(value) && value.every((each) => typeof each === 'string'))
    return shortened(value.join(', '))
  if (value instanceof Error) return shortened(value.message)
  return shortened(jsonOf(value).replace(/^"(.*)"$/, '$1'))
}

/**
 * Truncates a string to {@link MAX_TEXT_LENGTH}, and replaces lone surrogates, which cannot be encoded in a
 * URL.
 */
export function shortened(text: string): string {
  const cut = text.length > LONGEST_TEXT ? `${text.slice(0, LONGEST_TEXT)}…` : text
  return cut.replace(/\p{Surrogate}/gu, '\ufffd')
}
