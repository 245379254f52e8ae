// Notices calls that still run after their deadlines. A method that hangs never ends its calls, so they would
// otherwise never be counted, although each of their callers gets a `Timeout`.

import { runDetached } from '../common/async-scope.ts'
import { setLongTimeout } from '../common/timer.ts'

/** A call whose deadline can still be extended, for example while its upload makes progress. */
export interface WatchedCall {
  /** The milliseconds until the deadline. */
  getRemaining(): number
  onOverdue(): void
}

/** All calls share one timer, because a timer for each would slow every call down. */
const CHECK_INTERVAL_MS = 1000

/** Reports each call at most once, at the first check after its deadline. */
export class DeadlineWatch {
  readonly #calls = new Set<WatchedCall>()
  #timer: NodeJS.Timeout | undefined

  add(call: WatchedCall): void {
    if (call.getRemaining() === Number.POSITIVE_INFINITY) return
    this.#calls.add(call)
    this.#timer ??= this.#schedule()
  }

  /** Stops watching a call that has ended. */
  delete(call: WatchedCall): void {
    this.#calls.delete(call)
  }

  check(): void {
    for (const call of this.#calls) {
      if (call.getRemaining() > 0) continue
      this.#calls.delete(call)
      call.onOverdue()
    }
  }

  #schedule(): NodeJS.Timeout {
    const onTimer = (): void => {
      this.check()
      this.#timer = this.#calls.size > 0 ? this.#schedule() : undefined
    }
    return runDetached(() => setLongTimeout(CHECK_INTERVAL_MS, onTimer).unref())
  }
}
