// Notifies the readers of metrics when calls begin to fail, so that they need not poll often.

import { runDetached } from '../common/async-scope.ts'
import type { CallContext } from '../interface/call-context.ts'
import { warnOfFailedDelivery } from '../protocol/delivery-warning.ts'

/** An instance is considered failing if at least this fraction of its calls fail. */
export const FAILING_RATIO = 0.05

const NOT_NOTIFIED_WARNING =
  'A reader of the metrics could not be notified that calls fail, and will see it when it reads them again'

/** A listener, and the counts at the time when it was added. */
interface PendingListener {
  readonly listener: () => unknown
  readonly calls: number
  readonly failed: number
}

/** The state of a client session that has passed a listener. It is disposed of when the session ends. */
interface Reader extends Disposable {
  /**
   * The latest listener; null after the session has ended. It is kept even after it has been called, because
   * releasing a remote function would send an extra message to the client.
   */
  latest: PendingListener | null
}

/** Keeps one listener for each session, until it is called or replaced, or the session ends. */
export class FailureWatch {
  readonly #waiting = new Map<Reader, PendingListener>()
  readonly #sessions = new WeakMap<object, Reader>()
  #calls = 0
  #failed = 0

  /**
   * Calls the listener once, as soon as the failure ratio of subsequent calls reaches {@link FAILING_RATIO}.
   */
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
      if (this.#failed - waiting.failed < FAILING_RATIO * (this.#calls - waiting.calls)) continue
      this.#waiting.delete(reader)
      // The listener must not inherit the deadline, token or trace of the failed call
      runDetached(async () => waiting.listener()).catch((error: unknown) => {
        // No warning is needed if the reader has disconnected, or has read the metrics again
        if (reader.latest === waiting)
          warnOfFailedDelivery(this, { code: 'CZMQ_REMOTE_NOT_NOTIFIED', text: NOT_NOTIFIED_WARNING }, error)
      })
    }
  }
}
