import type { MethodMetrics } from '../../services/metrics.ts'
import { WINDOW_MS } from './series.ts'

type Totals = ReadonlyMap<string, number>

/**
 * Finds an instance's most frequent error in the last `WINDOW_MS`. If that window has no errors, the previous
 * result is kept.
 */
export class TopErrorTracker {
  /** The class and code of the error; empty if none is known. */
  label = ''
  /** The readings of the last `WINDOW_MS`, oldest first. The first one is the baseline, and may be older. */
  #window: { time: number; totals: Totals }[] = []

  add(time: number, methods: readonly MethodMetrics[]): void {
    const totals = sumErrorsByLabel(methods)
    while ((this.#window[1]?.time ?? time) <= time - WINDOW_MS) this.#window.shift()
    const earlierTotals = this.#window[0]?.totals
    this.#window.push({ time, totals })
    let maxIncrease = 0
    for (const [label, total] of totals) {
      const increase = total - (earlierTotals?.get(label) ?? 0)
      if (increase > maxIncrease) [this.label, maxIncrease] = [label, increase]
    }
  }

  /** Resets the history, because the instance's counters have restarted from zero. */
  restart(): void {
    this.label = ''
    this.#window = []
  }
}

function sumErrorsByLabel(methods: readonly MethodMetrics[]): Totals {
  const totals = new Map<string, number>()
  for (const { name, code, count } of methods.flatMap(({ errorClasses = [] }) => errorClasses)) {
    const label = `${name} ${code}`.trim()
    totals.set(label, (totals.get(label) ?? 0) + count)
  }
  return totals
}
