/** How far the work on many devices is: one line on stderr, if that is a terminal. */
export class Progress {
  readonly #count: number
  readonly #isShown: boolean
  readonly #detail: (() => string) | undefined
  #running = 0
  #done = 0
  #failed = 0
  #timer: NodeJS.Timeout | null = null

  /** @param detail what the line begins with, such as a bar; it may change at any time */
  constructor(count: number, detail?: () => string) {
    this.#detail = detail
    this.#count = count
    this.#isShown = process.stderr.isTTY === true && (count > 1 || detail !== undefined)
  }

  /** The work on a device begins. */
  begin(): void {
    this.#running++
    this.#plan()
  }

  /** The outcome of a device is known. */
  end(isFailure: boolean): void {
    this.#done++
    if (isFailure) this.#failed++
    this.#plan()
  }

  /** The work on a device is over. */
  leave(): void {
    this.#running--
  }

  /** Removes the line, before something else is printed. */
  clear(): void {
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    if (this.#isShown) process.stderr.write('\r\x1b[K')
  }

  /** Shows the line again after `clear`. */
  resume(): void {
    this.#plan()
  }

  /** Not for each device: terminals are slow. */
  #plan(): void {
    if (!this.#isShown) return
    this.#timer ??= setTimeout(() => {
      this.#timer = null
      const parts = [
        `${this.#done} of ${this.#count} done`,
        `${this.#failed} failed`,
        `${this.#running} running`,
      ]
      const line = [...(this.#detail ? [this.#detail()] : []), ...(this.#count > 1 ? parts : [])].join(', ')
      // A line that wraps cannot be replaced
      process.stderr.write(`\r\x1b[K${line.slice(0, (process.stderr.columns || 200) - 1)}`)
      if (this.#detail) this.#plan()
    }, 100)
  }
}
