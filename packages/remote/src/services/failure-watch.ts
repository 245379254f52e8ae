// Notifies the readers of metrics when calls begin to fail, so that they need not poll often.

import { detached } from '../common/async-scope.ts'
import type { CallContext } from '../interface/call-context.ts'

/** From this share of failed calls on, an instance counts as failing. */
export const FAILING = 0.05

/** A listener, with the counts at the time of its reading. */
interface Waiting {
  readonly listener: () => unknown
  readonly calls: number
  readonly failed: number
}

/** Keeps one listener for each session, until it has been called, is replaced, or the session ends. */
export class FailureWatch {
  readonly #waiting = new Map<Disposable, Waiting>()
  /** Each session's key in `#waiting`, and its latest listener. A listener that is collected costs a message. */
  readonly #sessions = new WeakMap<object, { readonly key: Disposable; readonly listener: unknown }>()
  #calls = 0
  #failed = 0

  /** Calls the listener once, as soon as {@link FAILING} of the calls from now on have failed. */
  add(call: CallContext, listener: () => unknown): void {
    const key: Disposable = this.#sessions.get(call.session)?.key ?? {
      [Symbol.dispose]: () => void this.#waiting.delete(key),
    }
    this.#sessions.set(call.session, { key, listener })
    this.#waiting.set(key, { listener, calls: this.#calls, failed: this.#failed })
    call.track(key)
  }

  countSuccess(): void {
    this.#calls++
  }

  countFailure(): void {
    this.#calls++
    this.#failed++
    for (const [key, { listener, calls, failed }] of this.#waiting) {
      if (this.#failed - failed < FAILING * (this.#calls - calls)) continue
      this.#waiting.delete(key)
      // It must not inherit the deadline, token or trace of the failed call. A reader that misses it still polls
      detached(async () => listener()).catch(() => undefined)
    }
  }
}
