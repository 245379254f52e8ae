// The figures of an instance or a method, as tiles and as cells of a table.

import type { ComponentChildren, VNode } from 'preact'
import type { Figures, Measure, Point } from '../../src/http/dashboard/views.ts'
import { formatCount, formatLatency, formatPercent, formatRate, formatSpan, NONE } from '../format.ts'
import { Sparkline } from './sparkline.tsx'

export const HEADINGS: Record<Measure, string> = {
  rate: 'Calls/s',
  inFlight: 'In flight',
  errors: 'Errors',
  p95: 'p95',
}

export const PERIODS: Record<Figures['period'], string> = {
  recent: 'over 10 s',
  earlier: 'from its last calls',
  unpolled: 'from a time without polls',
  start: 'since it started',
}

/** Says which calls the error share covers, and how old they are. */
export function describePeriod({ period, age, calls }: Figures): string {
  if (period === 'recent' || calls === 0) return PERIODS[period]
  if (period === 'earlier') return `${PERIODS.earlier}, ${formatSpan(age)} ago`
  return age < 1 ? PERIODS[period] : `${PERIODS[period]}; no calls for at least ${formatSpan(age)}`
}

interface TileProps {
  label: string
  value: string
  isBad?: boolean
  children?: ComponentChildren
}

export function Tile({ label, value, isBad, children }: TileProps): VNode {
  return (
    <div class="tile card">
      <dt>{label}</dt>
      <dd class={isBad ? 'value bad' : 'value'}>{value}</dd>
      <dd class="muted">{children}</dd>
    </div>
  )
}

interface CellsProps {
  figures: Figures | null
  history: readonly Point[]
  /** The time span of all charts in the table, in seconds. */
  span: number
}

/** A cell for each of {@link HEADINGS}, and one with a chart. */
export function FigureCells({ figures, history, span }: CellsProps): VNode {
  const isOld = figures !== null && figures.period !== 'recent' && figures.calls > 0
  const cell = (measure: Measure, text: string, look = ''): VNode => (
    <td class={`number ${look}`} data-label={HEADINGS[measure]}>
      {text}
    </td>
  )
  return (
    <>
      {cell('rate', formatRate(figures?.rate ?? null))}
      {cell('inFlight', figures ? formatCount(figures.inFlight) : NONE)}
      {cell('errors', formatPercent(figures?.errors ?? null), figures?.errors ? 'bad' : '')}
      {cell('p95', formatLatency(figures?.p95 ?? null))}
      <td class="trend">
        {history.length > 0 && (!isOld || history.some(([, calls]) => calls)) && (
          <Sparkline history={history} span={span} />
        )}
        {isOld && (
          <div class="muted">
            Figures {describePeriod(figures)}
            {figures.p95Period !== figures.period && `; p95 ${PERIODS[figures.p95Period]}`}
          </div>
        )}
      </td>
    </>
  )
}

/**
 * Returns the time span for charts in seconds: the recorded time, rounded up to whole minutes, and at most
 * five minutes.
 */
export function spanOf(rows: readonly { history: readonly Point[] }[]): number {
  const oldest = Math.max(1, ...rows.map(({ history }) => history[0]?.[0] ?? 0))
  return Math.min(300, 60 * Math.ceil(oldest / 60))
}

export function spanHeading(span: number): string {
  return span === 60 ? 'Last minute' : `Last ${span / 60} minutes`
}
