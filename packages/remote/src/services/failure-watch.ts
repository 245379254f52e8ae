// Notifies the readers of metrics when calls begin to fail, so that they need not poll often.

import { detached } from '../common/async-scope.ts'
import type { CallContext } from '../interface/call-context.ts'
import { warnOfDelivery } from '../protocol/delivery-warning.ts'

/** From this share of failed calls on, an instance counts as failing. */
export const FAILING = 0.05

const NOT_NOTIFIED =
  'A reader of the metrics could not be notified that calls fail, and will see it when it reads them again'

/** A listener, with the counts at the time of its reading. */
interface Waiting {
  readonly listener: () => unknown
  readonly calls: number
  readonly failed: number
}

/** A session that has passed a listener. It is disposed of when the session ends. */
interface Reader extends Disposable {
  /** Its latest listener, also after it was called; null after the session has ended. A listener that is collected costs a message. */
  latest: Waiting | null
}

/** Keeps one listener for each session, until it has been called, is replaced, or the session ends. */
export class FailureWatch {
  readonly #waiting = new Map<Reader, Waiting>()
  readonly #sessions = new WeakMap<object, Reader>()
  #calls = 0
  #failed = 0

  /** Calls the listener once, as soon as {@link FAILING} of the calls from now on have failed. */
  add(call: CallContext, listener: () => unknown): void {
    const reader: Reader = this.#sessions.get(call.session) ?? {
      latest: null,
      [Symbol.dispose]: () => {
        reader.latest = null
        this.#waiting.delete(reader)
      },
    }
    reader.latest = { listener, calls: this.#calls, failed: this.#failed }
    this.#sessions.set(call.session, reader)
    this.#waiting.set(reader, reader.latest)
    call.track(reader)
  }

  countSuccess(count: number = 1): void {
    this.#calls += count
  }

  countFailure(): void {
    this.#calls++
    this.#failed++
    for (const [reader, waiting] of this.#waiting) {
      if (this.#failed - waiting.failed < FAILING * (this.#calls - waiting.calls)) continue
      this.#waiting.delete(reader)
      // It must not inherit the deadline, token or trace of the failed call
      detached(async () => waiting.listener()).catch((error: unknown) => {
        // A reader that has left, or has read the metrics again, has missed nothing
        if (reader.latest === waiting) warnOfDelivery(this, NOT_NOTIFIED, error)
      })
    }
  }
}
