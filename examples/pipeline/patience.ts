import type { Worker } from './crew.ts'

/** The number of checks per timeout. */
const CHECKS_PER_TIMEOUT = 10

/**
 * Kills the workers with outstanding replies if no reply has arrived for too long. It counts timer ticks
 * instead of elapsed time, so that a pause of this process is not blamed on the workers.
 */
export class Patience {
  readonly #timer: NodeJS.Timeout
  #checks = 0

  /** @param milliseconds - The timeout. */
  constructor(workers: Pick<Worker, 'owesAnswers' | 'lose'>[], milliseconds: number) {
    const reason = `did not answer for ${milliseconds / 1000} s and was ended`
    this.#timer = setInterval(() => {
      if (++this.#checks < CHECKS_PER_TIMEOUT) return
      this.renew()
      for (const worker of workers) if (worker.owesAnswers) worker.lose(reason)
    }, milliseconds / CHECKS_PER_TIMEOUT)
  }

  /** Restarts the timeout. Call it for each reply. */
  renew(): void {
    this.#checks = 0
  }

  end(): void {
    clearInterval(this.#timer)
  }
}
