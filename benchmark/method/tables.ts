// Formats results as Markdown tables, with the spread of the runs.

import { median, type Results, type Sample } from './compare.ts'
import { selectRows } from './settings.ts'

const NO_RESULT = '—'

/** Formats a Markdown table. */
export function formatTable(head: string[], rows: string[][]): string {
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n')
}

/** Formats a number as an integer with thousands separators. */
export function formatInteger(value: number): string {
  return Math.round(value).toLocaleString('en')
}

function formatDigits(value: number, digits: number): string {
  return value.toLocaleString('en', { minimumSignificantDigits: digits, maximumSignificantDigits: digits })
}

/** Returns the value named `key` from each sample. */
export function pick(samples: Sample[] | undefined, key: string): number[] {
  return (samples ?? []).map((sample) => sample[key] ?? Number.NaN)
}

/**
 * Formats the median of the runs, and half their range: `620,000 ±8%`. The median has three significant
 * digits if the spread is below ±5%, or else two.
 */
export function formatValue(runs: number[]): string {
  const value = median(runs)
  if (!Number.isFinite(value)) return NO_RESULT
  if (runs.length === 1 || value === 0) return formatDigits(value, 2)
  const percent = Math.ceil((50 * (Math.max(...runs) - Math.min(...runs))) / Math.abs(value))
  return `${formatDigits(value, percent < 5 ? 3 : 2)} ±${percent}%`
}

/**
 * Computes a ratio for each run, and formats the median, the lowest and the highest ratio: `5.7 (5.2–6.1)`.
 */
export function formatRatio(dividends: number[], divisors: number[]): string {
  const ratios = dividends.map((value, run) => value / (divisors[run] ?? Number.NaN))
  if (ratios.length === 0 || !ratios.every(Number.isFinite)) return NO_RESULT
  const [middle = '', low, high] = [median(ratios), Math.min(...ratios), Math.max(...ratios)].map((each) =>
    formatDigits(each, 2),
  )
  return ratios.length === 1 ? middle : `${middle} (${low}–${high})`
}

/** The columns of a table that has one column for each contestant. */
export interface Layout {
  /** The title of the first column, with the unit. */
  readonly title: string
  /** The value of the samples that the cells show. The default is `rate`. */
  readonly key?: string
  /** The contestant whose results are divided by those of `peers` and "base". The default is the first. */
  readonly own?: string
  readonly peers: readonly string[]
  /** Whether the ratios of the CPU time get columns, too. */
  readonly showsCpu?: boolean
}

/** Measures the selected rows, and returns a table with one column for each contestant and each ratio. */
export async function tabulate<Row>(
  layout: Layout,
  rows: Readonly<Record<string, Row>>,
  measure: (row: Row, title: string) => Promise<Results>,
): Promise<string> {
  const measured = new Map<string, Results>()
  for (const [title, row] of selectRows(rows)) measured.set(title, await measure(row, title))
  const names = [...new Set([...measured.values()].flatMap(Object.keys))]
  const { key = 'rate', own = names[0] ?? '' } = layout
  const peers = [...layout.peers, 'base'].filter((name) => names.includes(name))
  const ratios = peers.map((peer) => ({ title: `÷ ${peer}`, peer, key }))
  if (layout.showsCpu)
    ratios.push(...peers.map((peer) => ({ title: `CPU time ÷ ${peer}`, peer, key: 'cpu' })))
  return formatTable(
    [layout.title, ...names, ...ratios.map(({ title }) => title)],
    [...measured].map(([title, results]) => [
      title,
      ...names.map((name) => formatValue(pick(results[name], key))),
      ...ratios.map((each) => formatRatio(pick(results[own], each.key), pick(results[each.peer], each.key))),
    ]),
  )
}

/** The columns of a table that has one row for each contestant. */
export interface ListLayout {
  readonly title: string
  /** The columns' titles, by the name of the value in the samples. */
  readonly columns: Readonly<Record<string, string>>
  /** Each of these contestants adds a ratio column: a row's first value divided by that contestant's. */
  readonly peers?: readonly string[]
}

/** Returns a table with one row for each contestant. */
export function listContestants({ title, columns, peers = [] }: ListLayout, results: Results): string {
  const [[first = '', firstTitle = ''] = [], ...others] = Object.entries(columns)
  const present = peers.filter((name) => name in results)
  return formatTable(
    [title, firstTitle, ...present.map((name) => `÷ ${name}`), ...others.map(([, text]) => text)],
    Object.entries(results).map(([name, samples]) => [
      name,
      formatValue(pick(samples, first)),
      ...present.map((peer) =>
        peer === name ? '1' : formatRatio(pick(samples, first), pick(results[peer], first)),
      ),
      ...others.map(([key]) => formatValue(pick(samples, key))),
    ]),
  )
}
