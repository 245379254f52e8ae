import { type Counts, difference, p95Of } from './counts.ts'
import type { Figures, Point } from './views.ts'

/** The period over which figures are averaged. */
export const WINDOW = 10_000
/** The period that charts show. */
export const HISTORY = 300_000

interface Reading {
  readonly time: number
  readonly counts: Counts
}

/** A {@link Point} with a timestamp instead of an age. */
type Moment = Point

/** Turns counter readings into figures and charts. Times are values of `performance.now()`. */
export class Series {
  /** The readings within the window. The first one may precede it. */
  #window: Reading[] = []
  #last: Counts | undefined
  /** The latest window that had calls. */
  #busy: Reading | undefined
  readonly #moments: Moment[] = []
  #figures: Figures | null = null

  /** Null until there is a reading, and after an interruption. */
  get figures(): Figures | null {
    return this.#figures
  }

  /** Adds a reading, and returns the new figures. */
  add(time: number, counts: Counts): Figures {
    if (this.#last && counts.calls < this.#last.calls) this.restart(time)
    while ((this.#window[1]?.time ?? time) <= time - WINDOW) this.#window.shift()
    const before = this.#window[0]
    const start = before?.counts ?? this.#last
    this.#last = counts
    this.#window.push({ time, counts })

    const recent = start && difference(counts, start)
    if (recent && recent.calls > 0) this.#busy = { time, counts: recent }
    else if (this.#busy && this.#busy.time < time - HISTORY) this.#busy = undefined
    const seconds = before ? (time - before.time) / 1000 : 0
    const period = this.#busy?.counts ?? counts
    const figures: Figures = {
      rate: recent && seconds > 0 ? recent.calls / seconds : null,
      inFlight: counts.inFlight,
      errors: period.calls > 0 ? period.failed / period.calls : null,
      p95: p95Of(period),
      calls: period.calls,
      failed: period.failed,
      period: this.#busy ? (before && period === recent ? 'recent' : 'earlier') : 'start',
    }
    this.#figures = figures
    if (!recent || figures.rate === null) return figures
    const p95 = figures.period === 'recent' ? figures.p95 : null
    this.#record([
      time,
      rounded(figures.rate),
      rounded(recent.failed / seconds),
      counts.inFlight,
      p95 && rounded(p95),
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
    this.#last = undefined
    this.#busy = undefined
  }

  #record(moment: Moment): void {
    this.#moments.push(moment)
    while ((this.#moments[0] ?? moment)[0] < moment[0] - HISTORY) this.#moments.shift()
  }

  /** Returns the last five minutes, oldest first, downsampled to about `maxPoints`. */
  history(now: number, most: number): Point[] {
    const moments = this.#moments.filter(([time]) => time >= now - HISTORY)
    const span = now - (moments[0]?.[0] ?? now)
    // A power of two, so that the same points are chosen from one request to the next
    const step = 2 ** Math.ceil(Math.log2(Math.max(1, span / most)))
    const slot = (moment: Moment | undefined): number =>
      moment?.[1] === undefined ? Number.NaN : Math.floor(moment[0] / step)
    return moments
      .filter((each, index) => slot(each) !== slot(moments[index + 1]))
      .map(([time, ...values]) => [Math.round((now - time) / 100) / 10, ...values])
  }
}

function rounded(value: number): number {
  return value === 0 ? 0 : Number(value.toPrecision(6))
}
