// Tracks the callers that wait for an engine to become idle.

import { onAbort } from '../../../shared/src/abort-signals.ts'
import { getAbortReason } from './stop-reasons.ts'

export class IdleWaiters {
  readonly #waiting: (() => void)[] = []
  readonly #isIdle: () => boolean

  constructor(isIdle: () => boolean) {
    this.#isIdle = isIdle
  }

  wait(signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(getAbortReason(signal))
      if (this.#isIdle()) return resolve()
      const forget = signal && onAbort(signal, () => reject(getAbortReason(signal)))
      this.#waiting.push(() => {
        forget?.()
        resolve()
      })
    })
  }

  /** Resolves the promises of `wait` if the engine is idle now. */
  check(): void {
    if (this.#waiting.length === 0 || !this.#isIdle()) return
    for (const resolve of this.#waiting.splice(0)) resolve()
  }
}
