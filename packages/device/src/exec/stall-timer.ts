/** Reports that a call is waiting for the caller's streams, and that none of them makes progress. */
export class StallTimer {
  readonly #ms: number
  readonly #onStall: () => void
  #timer: NodeJS.Timeout | undefined
  #waitCount = 0
  #isStopped = false

  /** Creates a timer that calls `onStall` every `ms` during a stall. */
  constructor(ms: number, onStall: () => void) {
    this.#ms = ms
    this.#onStall = onStall
  }

  beginWait(): void {
    if (this.#isStopped) return
    this.#timer ??= setInterval(() => {
      if (this.#waitCount === 0) return
      // Keep the process running only until the first report
      this.#timer?.unref()
      this.#onStall()
    }, this.#ms)
    if (this.#waitCount++ === 0) this.#timer.refresh()
  }

  endWait(): void {
    this.#waitCount--
    if (!this.#isStopped) this.#timer?.refresh()
  }

  stop(): void {
    this.#isStopped = true
    clearInterval(this.#timer)
  }
}
