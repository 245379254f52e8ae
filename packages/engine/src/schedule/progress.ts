import { invokeCallback } from './callbacks.ts'
import type { Progress } from './options.ts'
import type { ItemSource } from './source.ts'

/** The minimum interval between progress reports. */
const REPORT_INTERVAL_MS = 100
/** The weight of the latest sample in the moving average of the throughput. */
const SMOOTHING_FACTOR = 0.3

/** Counts a map's finished items, and reports progress at most ten times a second. */
export class ProgressMeter {
  readonly #report: ((progress: Progress) => void) | undefined
  readonly #source: ItemSource
  #done = 0
  #failed = 0
  #perSecond: number | null = null
  #lastReport = { time: performance.now(), count: 0 }

  constructor(report: ((progress: Progress) => void) | undefined, source: ItemSource) {
    this.#report = report
    this.#source = source
  }

  add(failed: boolean): void {
    if (failed) this.#failed++
    else this.#done++
    if (this.#report !== undefined && performance.now() - this.#lastReport.time >= REPORT_INTERVAL_MS)
      this.#sendReport()
  }

  /** Sends the final report, even if the map finished before the first interval. */
  end(): void {
    if (this.#report !== undefined && this.#done + this.#failed !== this.#lastReport.count) this.#sendReport()
  }

  #sendReport(): void {
    const time = performance.now()
    const count = this.#done + this.#failed
    const latest = ((count - this.#lastReport.count) / Math.max(0.001, time - this.#lastReport.time)) * 1000
    this.#perSecond =
      this.#perSecond === null ? latest : this.#perSecond + (latest - this.#perSecond) * SMOOTHING_FACTOR
    this.#lastReport = { time, count }
    const progress: Progress = { done: this.#done, failed: this.#failed, perSecond: this.#perSecond }
    const { total } = this.#source
    invokeCallback(this.#report, total === undefined ? progress : { ...progress, total })
  }
}
