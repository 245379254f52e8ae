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

export const RECENT_PERIOD = 'over 10 s'

/** Names one of the periods of some figures. */
export function namePeriod(period: Figures['p95Period'], { unpolledSince }: Figures): string {
  if (period === 'unpolled') return `over the last ${formatSpan(unpolledSince)}`
  return { recent: RECENT_PERIOD, earlier: 'from its last calls', start: 'since it started' }[period]
}

/** Says which calls the error share covers, and how old they are. */
export function describePeriod(figures: Figures): string {
  const { period, age } = figures
  return period === 'recent' ? RECENT_PERIOD : `${namePeriod(period, figures)}, ${formatSpan(age)} ago`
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
      {cell('inFlight', figures ? formatCount(figures.inFlight) : NONE, figures?.overdue ? 'bad' : '')}
      {cell('errors', formatPercent(figures?.errors ?? null), figures?.errors ? 'bad' : '')}
      {cell('p95', formatLatency(figures?.p95 ?? null))}
      <td class="trend">
        {history.length > 0 && (!isOld || history.some(([, calls]) => calls)) && (
          <Sparkline history={history} span={span} />
        )}
        {isOld && (
          <div class="muted">
            Figures {describePeriod(figures)}
            {figures.p95Period !== figures.period && `; p95 ${namePeriod(figures.p95Period, figures)}`}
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
