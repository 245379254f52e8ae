import type { CallSlot } from '../../services/recent-calls.ts'
import { type Counts, estimateP95, findTopError, subtractCounts } from './counts.ts'
import { addExcess, judge, type Verdict } from './verdict.ts'
import type { Figures, Point } from './views.ts'

/** The length of the sliding window over which rates, error shares and percentiles are computed. */
const WINDOW_MS = 10_000
/** The period that charts show. */
export const HISTORY_MS = 300_000

interface Reading {
  readonly time: number
  readonly counts: Counts
}

/** The calls from which the percentile and the most frequent error are computed. */
interface Period {
  readonly counts: Counts
  /** What the figures call this period once no call is recent. */
  readonly name: Figures['p95Period']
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
  #lastReadingAt = 0
  /** The start of the latest period that is `unpolled`. */
  #unpolledFrom = 0
  /** See {@link addExcess}. */
  #excess = 0
  #samples: Sample[] = []
  #figures: Figures | null = null

  /** Null until there is a reading, and after an interruption. */
  get figures(): Figures | null {
    return this.#figures
  }

  /** Whether the calls that the figures cover are failing; null while there are no figures. */
  get verdict(): Verdict | null {
    if (!this.#figures || !this.#lastCounts) return null
    return judge(this.#figures, this.#lastCounts, this.#excess)
  }

  /** The class and code of the most frequent error among the calls that the figures cover, if it is known. */
  get topError(): string {
    if (!this.#period) return ''
    const { counts, name } = this.#period
    const hasOlderErrors = name !== 'earlier' && counts.failed > (this.#figures?.failed ?? 0)
    const isMixed = [...counts.errors.values()].filter((count) => count > 0).length > 1
    return hasOlderErrors && isMixed ? '' : findTopError(counts)
  }

  /**
   * Adds a reading, and returns the new figures.
   *
   * @param slots - The last calls, oldest first. The error share is from these, so it does not depend on when
   *   the gateway has polled.
   */
  add(time: number, counts: Counts, slots: readonly CallSlot[]): Figures {
    if (this.#lastCounts && counts.calls < this.#lastCounts.calls) this.restart(time)
    while ((this.#window[1]?.time ?? time) <= time - WINDOW_MS) this.#window.shift()
    const period = this.#choosePeriod(counts)
    if (period !== this.#period) {
      this.#excess = this.#computeExcess(counts, slots)
      if (period.name === 'unpolled') this.#unpolledFrom = this.#lastReadingAt
    }
    this.#lastReadingAt = time
    const [baseline] = this.#window
    this.#window.push({ time, counts })
    this.#lastCounts = counts
    this.#period = period

    const recent = baseline && subtractCounts(counts, baseline.counts)
    const seconds = baseline ? (time - baseline.time) / 1000 : 0
    const rates =
      recent && seconds > 0 ? { calls: recent.calls / seconds, failed: recent.failed / seconds } : null
    const p95Period = recent?.calls ? 'recent' : period.name
    const last = sumLastSlots(slots)
    this.#figures = {
      rate: rates?.calls ?? null,
      failureRate: rates?.failed ?? null,
      inFlight: counts.inFlight,
      overdue: counts.overdue,
      errors: last.calls > 0 ? last.failed / last.calls : null,
      p95: estimateP95(period.counts),
      p95Period,
      unpolledSince: (time - this.#unpolledFrom) / 1000,
      ...last,
    }

    if (recent && rates) {
      const p95 = estimateP95(recent)
      this.#record([time, round(rates.calls), round(rates.failed), counts.inFlight, p95 && round(p95)])
    }
    return this.#figures
  }

  #computeExcess(counts: Counts, slots: readonly CallSlot[]): number {
    const added = this.#lastCounts ? subtractCounts(counts, this.#lastCounts) : counts
    if (this.#window.length > 0 || added.failed === added.calls) return addExcess(this.#excess, added)
    // The sum of a time without polls may include an outage that is long over
    return slots.reduce((excess, [, calls, failed]) => addExcess(excess, { calls, failed }), 0)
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
    this.#excess = 0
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

/** Sums the window that ends with the last call. */
function sumLastSlots(slots: readonly CallSlot[]): Pick<Figures, 'calls' | 'failed' | 'period' | 'age'> {
  const lastAge = slots.at(-1)?.[0] ?? 0
  const window = slots.filter(([age]) => age < lastAge + WINDOW_MS)
  return {
    calls: window.reduce((sum, [, calls]) => sum + calls, 0),
    failed: window.reduce((sum, [, , failed]) => sum + failed, 0),
    period: lastAge < WINDOW_MS ? 'recent' : 'earlier',
    age: lastAge / 1000,
  }
}

function round(value: number): number {
  return value === 0 ? 0 : Number(value.toPrecision(6))
}
