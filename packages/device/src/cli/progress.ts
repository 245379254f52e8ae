/** Shows the progress of work on many devices as one line on stderr, if stderr is a terminal. */
export class Progress {
  readonly #deviceCount: number
  readonly #isShown: boolean
  readonly #detail: (() => string) | undefined
  #runningCount = 0
  #doneCount = 0
  #failedCount = 0
  #timer: NodeJS.Timeout | null = null

  /**
   * Creates a progress line for `count` devices.
   *
   * @param detail returns the start of the line, such as a bar; it is polled on every redraw
   */
  constructor(count: number, detail?: () => string) {
    this.#detail = detail
    this.#deviceCount = count
    this.#isShown = process.stderr.isTTY === true && (count > 1 || detail !== undefined)
  }

  /** Records that work on a device has started. */
  markStarted(): void {
    this.#runningCount++
    this.#scheduleRedraw()
  }

  /** Records the outcome of a device. */
  recordOutcome(isFailure: boolean): void {
    this.#doneCount++
    if (isFailure) this.#failedCount++
    this.#scheduleRedraw()
  }

  /** Records that work on a device is no longer running. */
  markStopped(): void {
    this.#runningCount--
  }

  /** Erases the line, so that something else can be printed. */
  clear(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    if (this.#isShown) process.stderr.write('\r\x1b[K')
  }

  /** Shows the line again after `clear`. */
  resume(): void {
    this.#scheduleRedraw()
  }

  /** Schedules a redraw. Redraws are throttled, because terminals are slow. */
  #scheduleRedraw(): void {
    if (!this.#isShown) return
    this.#timer ??= setTimeout(() => {
      this.#timer = null
      const parts = [
        `${this.#doneCount} of ${this.#deviceCount} done`,
        `${this.#failedCount} failed`,
        `${this.#runningCount} running`,
      ]
      const line = [...(this.#detail ? [this.#detail()] : []), ...(this.#deviceCount > 1 ? parts : [])].join(
        ', ',
      )
      // Truncate the line, because a wrapped line cannot be overwritten
      process.stderr.write(`\r\x1b[K${line.slice(0, (process.stderr.columns || 200) - 1)}`)
      if (this.#detail) this.#scheduleRedraw()
    }, 100)
  }
}
