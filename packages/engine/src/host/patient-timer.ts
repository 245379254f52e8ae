/** A timer that fires later than this indicates that the event loop was blocked. */
const PUNCTUAL = 20

/**
 * A timer for the deadlines of other processes. While this process's event loop is blocked, it cannot read
 * their replies. So the deadline is extended by the time spent blocked, and pending input is read before the
 * callback runs.
 */
export class PatientTimer {
  readonly #run: () => void
  #timer: NodeJS.Timeout | undefined
  #check: NodeJS.Immediate | undefined

  constructor(milliseconds: number, run: () => void) {
    this.#run = run
    const due = performance.now() + milliseconds
    this.#timer = setTimeout(() => {
      const late = performance.now() - due
      if (late < PUNCTUAL) this.#readFirst()
      else this.#timer = setTimeout(() => this.#readFirst(), Math.min(late, milliseconds))
    }, milliseconds)
  }

  clear(): void {
    clearTimeout(this.#timer)
    clearImmediate(this.#check)
  }

  /**
   * Defers the callback to an immediate, because the event loop polls for I/O between timers and immediates.
   */
  #readFirst(): void {
    this.#check = setImmediate(this.#run)
  }
}
