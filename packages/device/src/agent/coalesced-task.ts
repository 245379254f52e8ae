/** A task that never runs concurrently with itself. A request during a run causes one more run. */
export class CoalescedTask {
  readonly #work: () => Promise<void>
  #running: Promise<void> | null = null
  #isRequested = false

  /** Creates a task that runs `work`, which must never reject. */
  constructor(work: () => Promise<void>) {
    this.#work = work
  }

  /** Requests a run. Resolves when a run that started after this call has finished. */
  async request(): Promise<void> {
    this.#isRequested = true
    while (this.#isRequested || this.#running !== null) {
      this.#running ??= this.#runOnce()
      await this.#running
    }
  }

  async #runOnce(): Promise<void> {
    this.#isRequested = false
    try {
      await this.#work()
    } finally {
      this.#running = null
    }
  }
}
