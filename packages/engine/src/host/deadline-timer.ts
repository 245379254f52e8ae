/** A timer that fires later than this indicates that the event loop was blocked. */
const MAX_TIMER_LAG_MS = 20

/**
 * A timer for the deadlines of other processes. While this process's event loop is blocked, it cannot read
 * their replies. So the deadline is extended by the time spent blocked, and pending input is read before the
 * callback runs.
 */
export class DeadlineTimer {
  readonly #callback: () => void
  #timer: NodeJS.Timeout | undefined
  #immediate: NodeJS.Immediate | undefined

  constructor(milliseconds: number, callback: () => void) {
    this.#callback = callback
    const due = performance.now() + milliseconds
    this.#timer = setTimeout(() => {
      const late = performance.now() - due
      if (late < MAX_TIMER_LAG_MS) this.#runAfterPoll()
      else this.#timer = setTimeout(() => this.#runAfterPoll(), Math.min(late, milliseconds))
    }, milliseconds)
  }

  clear(): void {
    clearTimeout(this.#timer)
    clearImmediate(this.#immediate)
  }

  /**
   * Defers the callback to an immediate, because the event loop polls for I/O between timers and immediates.
   */
  #runAfterPoll(): void {
    this.#immediate = setImmediate(this.#callback)
  }
}
