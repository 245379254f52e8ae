import type { VNode } from 'preact'
import type { Point } from '../../src/http/dashboard/views.ts'
import { formatRate } from '../format.ts'

const [WIDTH, HEIGHT] = [160, 30]

/** A small chart of all calls and failed calls per second, over the last `span` seconds. */
export function Sparkline({ history, span }: { history: readonly Point[]; span: number }): VNode {
  const highest = Math.max(0, ...history.map(([, calls = 0]) => calls))
  const x = ([age]: Point): string => (WIDTH * (1 - age / span)).toFixed(1)
  const y = (value = 0): string => (HEIGHT - 1 - ((HEIGHT - 4) * value) / (highest || 1)).toFixed(1)
  const runs = splitAtGaps(history)
  const line = (run: Point[], index: 1 | 2): string =>
    run.map((each) => `${x(each)},${y(each[index])}`).join('L')
  const area = (index: 1 | 2): string =>
    runs.map((run) => `M${x(run[0] ?? [0])},${y()}L${line(run, index)}V${y()}Z`).join('')
  return (
    <svg
      class="sparkline"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={`Up to ${formatRate(highest)} calls a second`}
    >
      <path class="base" d={`M0,${y()}H${WIDTH}`} />
      <path class="calls" d={area(1)} />
      <path class="line" d={runs.map((run) => `M${line(run, 1)}`).join('')} />
      <path class="failures" d={area(2)} />
    </svg>
  )
}

/** Splits a history at its gaps. */
function splitAtGaps(history: readonly Point[]): Point[][] {
  const runs: Point[][] = [[]]
  for (const each of history) {
    if (each[1] === undefined) runs.push([])
    else runs.at(-1)?.push(each)
  }
  return runs.filter((each) => each.length > 0)
}
