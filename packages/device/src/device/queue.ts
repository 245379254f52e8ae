import { onAbort } from '../../../shared/src/abort-signals.ts'
import { Cancelled } from '../target/errors.ts'

/** Runs the asynchronous calls of a device one at a time, in order. */
export class Queue {
  readonly #device: string
  #last: Promise<unknown> = Promise.resolve()
  #waitingCount = 0

  constructor(device: string) {
    this.#device = device
  }

  /** Whether a call is waiting for its turn. */
  get hasWaiting(): boolean {
    return this.#waitingCount > 0
  }

  /**
   * Runs `work` after all earlier calls have finished.
   *
   * @throws Cancelled as soon as `signal` is aborted, if `work` has not begun. `work` then never runs
   */
  run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const cancel = () =>
        reject(new Cancelled('The signal was aborted before the command was sent', { device: this.#device }))
      const unwatch = signal && onAbort(signal, cancel)
      this.#waitingCount++
      this.#last = this.#last
        .then(() => {
          this.#waitingCount--
          unwatch?.()
          return signal?.aborted ? cancel() : work().then(resolve)
        })
        .catch(reject)
    })
  }
}
