import { type Counts, estimateP95, subtractCounts } from './counts.ts'
import type { Figures, Point } from './views.ts'

/** The length of the sliding window over which rates, error shares and percentiles are computed. */
export const WINDOW_MS = 10_000
/** The period that charts show. */
export const HISTORY_MS = 300_000

interface Reading {
  readonly time: number
  readonly counts: Counts
}

/** Like a {@link Point}, but the first element is a timestamp instead of an age. */
type Sample = Point

/** What the views read of a series. */
export type SeriesStatus = Pick<Series, 'figures' | 'history'>

/**
 * Computes rates, error shares and chart points from successive readings of call counters. Times are values
 * of `performance.now()`.
 */
export class Series {
  /** The readings of the last `WINDOW_MS`, oldest first. The first one is the baseline, and may be older. */
  #window: Reading[] = []
  #lastCounts: Counts | undefined
  /** The end time and counts of the most recent window in which there were calls. */
  #lastActiveWindow: Reading | undefined
  #samples: Sample[] = []
  #figures: Figures | null = null

  /** Null until there is a reading, and after an interruption. */
  get figures(): Figures | null {
    return this.#figures
  }

  /** Adds a reading, and returns the new figures. */
  add(time: number, counts: Counts): Figures {
    if (this.#lastCounts && counts.calls < this.#lastCounts.calls) this.restart(time)
    while ((this.#window[1]?.time ?? time) <= time - WINDOW_MS) this.#window.shift()
    const oldestSample = this.#window[0]
    const start = oldestSample?.counts ?? this.#lastCounts
    this.#lastCounts = counts
    this.#window.push({ time, counts })

    const recentCounts = start && subtractCounts(counts, start)
    if (recentCounts && recentCounts.calls > 0) this.#lastActiveWindow = { time, counts: recentCounts }
    else if (this.#lastActiveWindow && this.#lastActiveWindow.time < time - HISTORY_MS)
      this.#lastActiveWindow = undefined

    const seconds = oldestSample ? (time - oldestSample.time) / 1000 : 0
    const period = this.#lastActiveWindow?.counts ?? counts
    const figures: Figures = {
      rate: recentCounts && seconds > 0 ? recentCounts.calls / seconds : null,
      inFlight: counts.inFlight,
      errors: period.calls > 0 ? period.failed / period.calls : null,
      p95: estimateP95(period),
      calls: period.calls,
      failed: period.failed,
      period: this.#lastActiveWindow
        ? oldestSample && period === recentCounts
          ? 'recent'
          : 'earlier'
        : 'start',
    }
    this.#figures = figures

    if (!recentCounts || figures.rate === null) return figures
    const p95 = figures.period === 'recent' ? figures.p95 : null
    this.#record([
      time,
      round(figures.rate),
      round(recentCounts.failed / seconds),
      counts.inFlight,
      p95 && round(p95),
    ])
    return figures
  }

  /** Records a gap in the charts, for a period without readings. */
  interrupt(time: number): void {
    if (this.#window.length > 0) this.#record([time])
    this.#window = []
    this.#figures = null
  }

  /** Resets the baseline, because the counters have restarted from zero. */
  restart(time: number): void {
    this.interrupt(time)
    this.#lastCounts = undefined
    this.#lastActiveWindow = undefined
  }

  #record(sample: Sample): void {
    this.#samples.push(sample)
    while ((this.#samples[0] ?? sample)[0] < sample[0] - HISTORY_MS) this.#samples.shift()
  }

  /** Returns a copy whose figures stay as they are, and whose points do not age. */
  freeze(): SeriesStatus {
    const now = performance.now()
    const copy = new Series()
    copy.#samples = [...this.#samples]
    return { figures: this.#figures, history: (_, maxPoints) => copy.history(now, maxPoints) }
  }

  /** Returns the last five minutes, oldest first, downsampled to about `maxPoints`. */
  history(now: number, maxPoints: number): Point[] {
    const samples = this.#samples.filter(([time]) => time >= now - HISTORY_MS)
    const span = now - (samples[0]?.[0] ?? now)
    // Round the step to a power of two, so that the same points are chosen from one request to the next
    const step = 2 ** Math.ceil(Math.log2(Math.max(1, span / maxPoints)))
    const slot = (sample: Sample | undefined): number =>
      sample?.[1] === undefined ? Number.NaN : Math.floor(sample[0] / step)
    return samples
      .filter((each, index) => slot(each) !== slot(samples[index + 1]))
      .map(([time, ...values]) => [Math.round((now - time) / 100) / 10, ...values])
  }
}

function round(value: number): number {
  return value === 0 ? 0 : Number(value.toPrecision(6))
}
