import type { VNode } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import uPlot from 'uplot'
import type { Point } from '../../src/http/dashboard/views.ts'
import { NONE } from '../format.ts'

/** A line of a chart: the index of its values in a point, and the CSS variable of its colour. */
export interface Line {
  readonly label: string
  readonly index: 1 | 2 | 3 | 4
  readonly colour: string
}

/** The configuration of a chart. Pass the same object on every render, or the chart is recreated. */
export interface ChartKind {
  readonly title: string
  readonly lines: readonly Line[]
  /** The minimum value at the top of the y axis. */
  readonly minAxisTop: number
  /** Formats a value for the axis. */
  format(value: number): string
  /** Formats a value for the legend, in the same way as the tile above the chart. */
  describe(value: number): string
}

const HEIGHT_PX = 170
const FONT = '11px system-ui, sans-serif'

/** A chart of the last `span` seconds. */
export function Chart({
  kind,
  history,
  span,
}: {
  kind: ChartKind
  history: readonly Point[]
  span: number
}): VNode {
  const container = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot>(null)
  useEffect(() => {
    const element = container.current
    if (!element) return undefined
    const made = new uPlot(buildPlotOptions(kind, element.clientWidth), undefined, element)
    const observer = new ResizeObserver(() => made.setSize({ width: element.clientWidth, height: HEIGHT_PX }))
    observer.observe(element)
    plot.current = made
    return () => {
      observer.disconnect()
      made.destroy()
    }
  }, [kind])
  useEffect(() => {
    const values = kind.lines.map(({ index }) => history.map((each) => each[index] ?? null))
    plot.current?.batch((made: uPlot) => {
      made.setData([history.map(([age]) => -age), ...values], false)
      made.setScale('x', { min: -span, max: 0 })
    })
    // setData does not refresh the legend
    plot.current?.setLegend({})
  }, [kind, history, span])
  return (
    <section class="card chart">
      <h2>{kind.title}</h2>
      <div ref={container} role="img" aria-label={`${kind.title} over the last ${span} seconds`} />
    </section>
  )
}

/** Colours are read whenever the chart is drawn, so that it follows the colour scheme. */
function colour(name: string, alpha = ''): () => string {
  return () => getComputedStyle(document.documentElement).getPropertyValue(name).trim() + alpha
}

function formatAge(seconds: number): string {
  const whole = Math.round(-seconds)
  return whole === 0 ? '0:00' : `−${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`
}

function buildPlotOptions({ lines, minAxisTop, format, describe }: ChartKind, width: number): uPlot.Options {
  const axis = {
    stroke: colour('--muted'),
    font: FONT,
    ticks: { show: false },
    grid: { stroke: colour('--line'), width: 1 },
  }
  return {
    width,
    height: HEIGHT_PX,
    padding: [8, 24, 0, 0],
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { time: false },
      y: { range: (_, __, highest) => [0, Math.max(minAxisTop, 1.15 * (highest ?? 0))] },
    },
    axes: [
      { ...axis, size: 26, incrs: [15, 30, 60, 120], values: (_, ticks) => ticks.map(formatAge) },
      { ...axis, size: 56, values: (_, ticks) => ticks.map(format) },
    ],
    series: [
      { label: 'Time', value: (_, seconds: number | null) => (seconds === null ? '' : formatAge(seconds)) },
      ...lines.map(
        ({ label, colour: name }): uPlot.Series => ({
          label,
          stroke: colour(name),
          fill: colour(name, '22'),
          width: 1.5,
          points: { show: false },
          // Without a cursor, the legend shows the latest value
          value: (plot, value: number | null, series, index) => {
            const shown = index === null ? plot.data[series]?.at(-1) : value
            return typeof shown === 'number' ? describe(shown) : NONE
          },
        }),
      ),
    ],
  }
}
