import { type Counts, estimateP95, findTopError, subtractCounts } from './counts.ts'
import type { Figures, Point } from './views.ts'

/** The length of the sliding window over which rates, error shares and percentiles are computed. */
const WINDOW_MS = 10_000
/** The period that charts show. */
export const HISTORY_MS = 300_000

interface Reading {
  readonly time: number
  readonly counts: Counts
}

/** The calls from which the error share and the percentile are computed. */
interface Period {
  readonly counts: Counts
  /** What the figures call this period once no call is recent. */
  readonly name: Figures['period']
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
  /**
   * The window that ended with the last call. Only a further call replaces it: a window that drains would hold
   * the last few calls alone, so a pause would change the instance's state.
   */
  #period: Period | undefined
  #samples: Sample[] = []
  #figures: Figures | null = null

  /** Null until there is a reading, and after an interruption. */
  get figures(): Figures | null {
    return this.#figures
  }

  /** The class and code of the most frequent error among the calls that the figures cover. */
  get topError(): string {
    return this.#period ? findTopError(this.#period.counts) : ''
  }

  /** Adds a reading, and returns the new figures. */
  add(time: number, counts: Counts): Figures {
    if (this.#lastCounts && counts.calls < this.#lastCounts.calls) this.restart(time)
    while ((this.#window[1]?.time ?? time) <= time - WINDOW_MS) this.#window.shift()
    const period = this.#choosePeriod(counts)
    const [baseline] = this.#window
    this.#window.push({ time, counts })
    this.#lastCounts = counts
    this.#period = period

    const { calls, failed } = period.counts
    const recent = baseline && subtractCounts(counts, baseline.counts)
    const seconds = baseline ? (time - baseline.time) / 1000 : 0
    const rates =
      recent && seconds > 0 ? { calls: recent.calls / seconds, failed: recent.failed / seconds } : null
    this.#figures = {
      rate: rates?.calls ?? null,
      failureRate: rates?.failed ?? null,
      inFlight: counts.inFlight,
      errors: calls > 0 ? failed / calls : null,
      p95: estimateP95(period.counts),
      calls,
      failed,
      period: recent?.calls ? 'recent' : period.name,
    }

    if (recent && rates) {
      const p95 = estimateP95(recent)
      this.#record([time, round(rates.calls), round(rates.failed), counts.inFlight, p95 && round(p95)])
    }
    return this.#figures
  }

  #choosePeriod(counts: Counts): Period {
    if (!this.#lastCounts || !this.#period) return { counts, name: 'start' }
    if (counts.calls === this.#lastCounts.calls) return this.#period
    const [baseline] = this.#window
    if (!baseline) return { counts: subtractCounts(counts, this.#lastCounts), name: 'unpolled' }
    return { counts: subtractCounts(counts, baseline.counts), name: 'earlier' }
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
    this.#period = undefined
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
