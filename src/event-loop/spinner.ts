import { monotonicTime, setImmediate } from '../common/timers.ts'

/** The largest value of an option `spin`, in microseconds. */
export const LONGEST_SPIN = 10_000
/** Spinning stops after this many waits in a row that took longer than the limit. */
const MOST_MISSES = 4
/** Spinning is then retried once in this many waits, because sleeping may be the cause of the long waits. */
const RETRY_EVERY = 32

/** What a {@link Spinner} waits for. */
export interface SpinTarget {
  /** Handles the messages that have arrived. Returns false if nothing waits for a message any more. */
  poll(): boolean
  /** Lets other threads run. Returns false, without doing so, if the event loop has events to handle. */
  yieldCore(): boolean
}

/**
 * Busy-waits for a message for a limited time, which saves waking the thread. The descriptor stays watched, so
 * this changes only how soon a message is noticed.
 *
 * It spins in an immediate. So the program's own code has run before, and the event loop iterates between two
 * waits. Without yielding, it would take the core from the thread that delivers the message.
 */
export class Spinner {
  /** In microseconds. */
  readonly limit: number
  readonly #target: SpinTarget
  #deadline = 0
  /** The number of waits that have begun since a message arrived within the limit. */
  #misses = 0
  #isWaiting = false
  #isScheduled = false

  constructor(limit: number, target: SpinTarget) {
    this.limit = limit
    this.#target = target
  }

  /** Begins a wait, unless one is already spinning. */
  begin(): void {
    if (this.#isWaiting && this.#isScheduled) return
    this.#isWaiting = true
    this.#deadline = monotonicTime() + this.limit / 1000
    const misses = this.#misses++
    if (misses < MOST_MISSES || misses % RETRY_EVERY === 0) this.#schedule()
  }

  /** Ends the wait, because a message has arrived. */
  arrived(): void {
    if (this.#isInTime) this.#misses = 0
    this.#isWaiting = false
  }

  get #isInTime(): boolean {
    return this.#isWaiting && monotonicTime() < this.#deadline
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(this.#run)
  }

  readonly #run = (): void => {
    try {
      this.#spin()
    } finally {
      this.#isScheduled = false
    }
    if (this.#isInTime) this.#schedule()
  }

  /**
   * Spins until this wait is over, even if the next wait has begun, or until the event loop has other work.
   */
  #spin(): void {
    const deadline = this.#deadline
    while (this.#isInTime) {
      if (!this.#target.poll()) this.#isWaiting = false
      if (!this.#isWaiting || this.#deadline !== deadline || !this.#target.yieldCore()) return
    }
  }
}
