/**
 * The daemon handles queued messages in time slices. This is the length of a slice if the process has
 * no other work. A message's arrival time is recorded only when the message is read, so long slices
 * would make arrival times inaccurate.
 */
export const SLICE_MS = 10
/** The maximum ratio of a slice's duration to the time spent on other work since the previous slice. */
const SLICE_PER_PAUSE = 4
/** The factor by which the number of messages may grow from one slice to the next. */
const MAX_QUOTA_GROWTH = 4
/** Slice limits assume this call timeout until a caller's actual timeout is known. */
const DEFAULT_TIMEOUT_MS = 5000

/** What the daemon has done in a slice. Times are from `performance.now()`. */
export interface SliceReport {
  readonly start: number
  /** The time at which the slice ended, including the microtasks queued by the methods that it invoked. */
  readonly end: number
  /** The number of messages handled, not counting calls that were refused or cancelled. */
  readonly handled: number
  /** The longest timeout among the slice's calls, or 0 if no call had a timeout. */
  readonly timeout: number
  readonly hasEmptiedQueue: boolean
  /** Whether more calls were running at the end of the slice than at its start. */
  readonly hasLeftCallsRunning: boolean
}

/**
 * Computes the limits of each slice. A slice is a period in which a daemon handles its backlog without
 * reading new messages. The more time the process spends on other work, the longer a slice may last.
 *
 * A slice also has a quota: a maximum number of messages. The time limit alone is not enough, because
 * it does not cover the work that methods do after an `await`.
 */
export class SliceLimits {
  /** The maximum duration of the next slice in milliseconds. */
  duration: number = SLICE_MS
  /** The maximum number of messages in the next slice. */
  quota: number = Number.POSITIVE_INFINITY
  #timeout = DEFAULT_TIMEOUT_MS
  /**
   * The duration of the shortest event loop iteration in which a slice used its whole quota. It is an upper
   * bound on the time that unrelated work takes in each iteration.
   */
  #shortestIteration = Number.POSITIVE_INFINITY
  /**
   * The average time per message, in milliseconds, in each of the last three slices. The value is 0 for a
   * slice that emptied the queue.
   */
  #recentCosts = [0, 0, 0]

  /** The longest time for which the daemon may deliberately delay calls. */
  get maxDelay(): number {
    return Math.max(SLICE_MS, this.#timeout / 4)
  }

  /**
   * Estimates the milliseconds that it takes to handle `count` messages. It uses the lowest recent cost, so
   * that one long call does not look like overload.
   */
  estimateTime(count: number): number {
    return count * Math.min(...this.#recentCosts)
  }

  /** Uses the previous slice's report to set the limits for the slice that begins at `now`. */
  update(previous: SliceReport, now: number): void {
    const { start, end, handled, timeout, hasEmptiedQueue, hasLeftCallsRunning } = previous
    if (timeout > 0) this.#timeout = timeout
    const pause = now - end
    this.duration = pause > SLICE_MS ? Math.min(SLICE_PER_PAUSE * pause, this.maxDelay) : SLICE_MS
    if (handled === 0) return
    this.#recentCosts = [...this.#recentCosts.slice(1), hasEmptiedQueue ? 0 : (now - start) / handled]
    if (hasLeftCallsRunning) this.#fitQuotaToIteration(handled, now - start)
    else if (handled >= this.quota || end - start > 2 * this.duration)
      this.quota = Math.ceil((handled * this.duration) / (end - start))
  }

  /**
   * Adjusts the quota based on the duration of a whole event loop iteration. Used if calls keep running
   * after their slice, so that their work cannot be timed separately from unrelated work.
   *
   * - If the slice used its whole quota, scales the quota so that an iteration takes about `allowed` ms.
   * - Otherwise, if the iteration was long enough to risk timeouts, resets the quota to one message.
   * - In all other cases, keeps the quota, because unrelated work should not lower it.
   */
  #fitQuotaToIteration(handled: number, iteration: number): void {
    if (handled >= this.quota) {
      this.#shortestIteration = Math.min(this.#shortestIteration, iteration)
      const allowed = Math.max(this.#timeout / 16, 2 * this.#shortestIteration)
      this.quota = Math.ceil(handled * Math.min(allowed / iteration, MAX_QUOTA_GROWTH))
    } else if (iteration > this.#timeout / 2) {
      this.quota = 1
      this.#shortestIteration = Number.POSITIVE_INFINITY
    }
  }
}
