/** If a timer is late by at least this much, the event loop is assumed to have been blocked. */
const MAX_TIMER_LAG_MS = 20

/**
 * A timer for a deadline that another process must meet. While this process's event loop is blocked, it
 * cannot read the other process's reply. So the deadline is extended by the time spent blocked, and pending
 * input is read before the callback runs.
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
   * Runs the callback after pending input has been read. The event loop polls for I/O between timers and
   * immediates.
   */
  #runAfterPoll(): void {
    this.#immediate = setImmediate(this.#callback)
  }
}
