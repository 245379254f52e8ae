/** Lets so many pieces of work run at once; the others wait in their order. */
export class Semaphore {
  readonly #limit: number
  readonly #waiting = new Set<() => void>()
  #running = 0

  constructor(limit: number) {
    this.#limit = limit
  }

  /** @throws what `cancelled` returns, if the signal is aborted before the work has begun. */
  async run<T>(work: () => Promise<T>, signal: AbortSignal, cancelled: () => Error): Promise<T> {
    if (signal.aborted) throw cancelled()
    if (this.#running < this.#limit) this.#running++
    else await this.#turn(signal, cancelled)
    try {
      return await work()
    } finally {
      this.#leave()
    }
  }

  #turn(signal: AbortSignal, cancelled: () => Error): Promise<void> {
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

  /** The next one takes over the place. */
  #leave(): void {
    const [next] = this.#waiting
    if (next === undefined) {
      this.#running--
      return
    }
    this.#waiting.delete(next)
    next()
  }
}
