// Joins the tables that instances offer under the same title.

import type { InstanceStatus } from './instance.ts'
import { compareNames, createFilter, paginate } from './slices.ts'
import type { Column, Summary, TableView } from './views.ts'

export function listTableTitles(instances: readonly InstanceStatus[]): Summary['tables'] {
  const problems = new Map<string, number>()
  for (const { tables, tablesGap } of instances)
    for (const each of tables) {
      // While the gateway waits for new rows, as after a pause, the last problems still count
      const count = tablesGap?.isProblem ? 1 : each.problems
      problems.set(each.title, (problems.get(each.title) ?? 0) + count)
    }
  return [...problems]
    .map(([title, count]) => ({ title, problems: count }))
    .sort((one, other) => compareNames(one.title, other.title))
}

/**
 * Merges all tables with this title, and puts rows with problems first. Returns null if there is no such
 * table.
 */
export function buildTableView(
  instances: readonly InstanceStatus[],
  title: string,
  query: URLSearchParams,
): TableView | null {
  const parts = instances
    .flatMap(({ record, tables, tablesGap: gap }) =>
      tables
        .filter((each) => each.title === title)
        .map((table) => ({ instance: record.service, table, gap })),
    )
    .sort((one, other) => compareNames(one.instance, other.instance))
  if (parts.length === 0) return null

  const columnsByName = new Map<string, Column>(
    parts.flatMap(({ table }) => table.columns.map((each) => [each.name, each])),
  )
  const columns = [...columnsByName.values()]

  const matches = createFilter(query)
  const rows = parts
    .flatMap(({ instance, table, gap }) => (gap ? [] : table.rows.map((row) => ({ instance, row }))))
    .filter(({ instance, row }) => !query.get('filter') || matches(`${instance.toLowerCase()} ${row.text}`))
    .sort((one, other) => Number(one.row.problem === null) - Number(other.row.problem === null))
  const slice = paginate(rows, query, ({ instance, row: { cells, problem } }) => ({
    instance,
    cells: columns.map(({ name }) => cells.get(name) ?? null),
    problem,
  }))

  const missing = parts.flatMap(({ instance, gap }) => (gap ? [{ instance, ...gap }] : []))
  return { title, columns, missing, ...slice }
}
