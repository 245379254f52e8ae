import type { Row } from './column.ts'
import { parse } from './parse.ts'
import type { Template } from './template.ts'

/**
 * Parses output with several templates, and adds the other templates' columns to the first one's rows. Rows
 * are joined on their `Key` values, or by position if there is no `Key`.
 *
 * @throws InvalidTemplate as {@link parse} does.
 */
export function parseJoined(templates: readonly Template[], output: string): Row[] {
  const [first, ...others] = templates
  if (!first) return []
  const rows = parse(first, output)
  let keys = keysOf(first)
  const columns = new Set(columnsOf(first))
  for (const template of others) {
    if (keys.length === 0) keys = keysOf(template)
    const added = columnsOf(template).filter((name) => !columns.has(name))
    for (const name of added) columns.add(name)
    join(rows, parse(template, output), keys, added)
  }
  return rows
}

function join(
  rows: readonly Row[],
  others: readonly Row[],
  keys: readonly string[],
  added: readonly string[],
): void {
  const identify = (row: Row, index: number) =>
    JSON.stringify(keys.length > 0 ? keys.map((key) => row[key]) : index)
  const known = new Map<string, Row>()
  for (const [index, row] of others.entries()) known.getOrInsert(identify(row, index), row)
  for (const [index, row] of rows.entries()) {
    const other = known.get(identify(row, index))
    for (const name of added) row[name] = other?.[name] ?? ''
  }
}

function columnsOf({ values }: Template): string[] {
  return values.map(({ name }) => name.toLowerCase())
}

function keysOf({ values }: Template): string[] {
  return values.filter(({ options }) => options.includes('Key')).map(({ name }) => name.toLowerCase())
}
