import { Cancelled } from '../target/errors.ts'

/** Runs the asynchronous calls of a device one at a time, in order. */
export class Queue {
  readonly #device: string
  #last: Promise<unknown> = Promise.resolve()
  /** The calls that wait for their turn, by signal. They share one listener, because Node warns at ten. */
  readonly #waiting = new Map<AbortSignal, Set<() => void>>()
  readonly #onAbort = ({ target }: Event) => {
    for (const cancel of this.#waiting.get(target as AbortSignal) ?? []) cancel()
  }

  constructor(device: string) {
    this.#device = device
  }

  /** @throws Cancelled as soon as `signal` is aborted, if `work` has not begun. It then never runs */
  run<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const cancel = () =>
        reject(new Cancelled('The signal was aborted before the command was sent', { device: this.#device }))
      const unwatch = signal && this.#watch(signal, cancel)
      this.#last = this.#last
        .then(() => {
          unwatch?.()
          return signal?.aborted ? cancel() : work().then(resolve)
        })
        .catch(reject)
    })
  }

  #watch(signal: AbortSignal, cancel: () => void): () => void {
    const calls = this.#waiting.get(signal) ?? new Set()
    this.#waiting.set(signal, calls.add(cancel))
    signal.addEventListener('abort', this.#onAbort)
    return () => {
      calls.delete(cancel)
      if (calls.size > 0) return
      this.#waiting.delete(signal)
      signal.removeEventListener('abort', this.#onAbort)
    }
  }
}
