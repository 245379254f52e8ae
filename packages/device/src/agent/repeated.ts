/** A task that never runs concurrently with itself. A request during a run causes one more run. */
export class Repeated {
  readonly #work: () => Promise<void>
  #running: Promise<void> | null = null
  #isWanted = false

  /** @param work must not reject */
  constructor(work: () => Promise<void>) {
    this.#work = work
  }

  /** Requests a run. Resolves when a run that started after this call has finished. */
  async ask(): Promise<void> {
    this.#isWanted = true
    while (this.#isWanted || this.#running !== null) {
      this.#running ??= this.#once()
      await this.#running
    }
  }

  async #once(): Promise<void> {
    this.#isWanted = false
    try {
      await this.#work()
    } finally {
      this.#running = null
    }
  }
}
