/** Limits the number of concurrent tasks. Waiting tasks start in order. */
export class Semaphore {
  readonly #limit: number
  readonly #waiting = new Set<() => void>()
  #running = 0

  constructor(limit: number) {
    this.#limit = limit
  }

  /**
   * Runs `work` as soon as a slot is free.
   *
   * @throws the result of `cancelled` if the signal is aborted before `work` has started.
   */
  async run<T>(work: () => Promise<T>, signal: AbortSignal, cancelled: () => Error): Promise<T> {
    if (signal.aborted) throw cancelled()
    if (this.#running < this.#limit) this.#running++
    else await this.#waitForSlot(signal, cancelled)
    try {
      return await work()
    } finally {
      this.#release()
    }
  }

  #waitForSlot(signal: AbortSignal, cancelled: () => Error): Promise<void> {
    return new Promise((resolve, reject) => {
      const enter = () => {
        signal.removeEventListener('abort', cancel)
        resolve()
      }
      const cancel = () => {
        this.#waiting.delete(enter)
        reject(cancelled())
      }
      this.#waiting.add(enter)
      signal.addEventListener('abort', cancel, { once: true })
    })
  }

  /** Hands the slot to the next waiting task, or frees it. */
  #release(): void {
    const [next] = this.#waiting
    if (next === undefined) {
      this.#running--
      return
    }
    this.#waiting.delete(next)
    next()
  }
}
