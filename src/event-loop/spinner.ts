import { monotonicTime, setImmediate } from '../common/timers.ts'

/** The largest value of the `spin` option. */
export const MAX_SPIN_MICROSECONDS = 10_000
/**
 * The initial credit, also after a pause, as a number of failed waits. Several are needed, because the peer
 * may be pausing, too.
 */
const INITIAL_ATTEMPTS = 3
/** The additional credit that can be saved up, so that an occasional lost time slice causes no pause. */
const MAX_SAVED_MS = 10
/** A pause lasts `PAUSE_FACTOR` times as long as the wait that caused it, up to `MAX_PAUSE_MS`. */
const [PAUSE_FACTOR, MAX_PAUSE_MS] = [32, 1000]
/**
 * A yield that takes longer than this gave another thread a whole time slice, so sleeping would be faster.
 */
const SLOW_YIELD_MS = 0.5

/** The message source that a {@link Spinner} polls. */
export interface SpinTarget {
  /** Handles the messages that have arrived. Returns false if nothing waits for a message any more. */
  poll(): boolean
  /** Lets other threads run. Returns false, without doing so, if the event loop has events to handle. */
  yieldCore(): boolean
}

/** A wait for one message; times are in milliseconds. */
interface SpinWait {
  readonly start: number
  spun: number
}

/**
 * Busy-waits for a message for a limited time, which avoids the cost of waking the thread. The descriptor
 * stays watched, so this changes only how soon a message is noticed.
 *
 * It spins in an immediate, so the program's own code runs first, and the event loop iterates between two
 * waits. It yields the core between polls, or it would starve the thread that delivers the message.
 *
 * A wait that succeeds in time earns a third of the limit as credit. A failed wait costs the limit, or the
 * time spent if that is more. When the credit is used up, spinning pauses.
 */
export class Spinner {
  /** The maximum duration of one wait, in milliseconds. */
  readonly #limit: number
  readonly #target: SpinTarget
  #wait: SpinWait | null = null
  #credit: number
  /** `since` is the start of the wait that began the pause. */
  #pause = { since: 0, until: 0 }
  #isScheduled = false

  constructor(microseconds: number, target: SpinTarget) {
    this.#limit = microseconds / 1000
    this.#target = target
    this.#credit = INITIAL_ATTEMPTS * this.#limit
  }

  /** Begins a wait, unless one is under way or spinning is paused. */
  begin(): void {
    if (this.#wait) return
    const start = monotonicTime()
    if (start < this.#pause.until) return
    this.#wait = { start, spun: 0 }
    this.#schedule()
  }

  /** Ends the wait, because a message has arrived. */
  onMessage(): void {
    const [wait, now] = [this.#wait, monotonicTime()]
    if (wait && now < wait.start + this.#limit) this.#recordHit()
    else if (wait) this.#recordMiss(wait)
    const pause = this.#pause
    pause.until = Math.min(pause.until, now + PAUSE_FACTOR * (now - pause.since))
  }

  #recordHit(): void {
    this.#wait = null
    this.#credit = Math.min(this.#credit + this.#limit / 3, INITIAL_ATTEMPTS * this.#limit + MAX_SAVED_MS)
  }

  #recordMiss({ start, spun }: SpinWait): void {
    this.#wait = null
    if (spun > 0) this.#credit -= Math.max(spun, this.#limit)
    if (this.#credit >= this.#limit / 2) return
    this.#credit = INITIAL_ATTEMPTS * this.#limit
    this.#pause = { since: start, until: monotonicTime() + MAX_PAUSE_MS }
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(this.#run)
  }

  readonly #run = (): void => {
    this.#isScheduled = false
    if (this.#wait) this.#spin(this.#wait)
  }

  /** Returns when the wait is over, or when the event loop has other work. */
  #spin(wait: SpinWait): void {
    // Schedule first, so that the wait continues if `poll` throws
    this.#schedule()
    for (let before = monotonicTime(); before < wait.start + this.#limit; ) {
      const isWaiting = this.#target.poll()
      if (this.#wait !== wait) return
      if (!isWaiting) break
      const hasYielded = this.#target.yieldCore()
      const now = monotonicTime()
      wait.spun += now - before
      if (now - before > SLOW_YIELD_MS) this.#recordMiss(wait)
      if (!hasYielded || this.#wait !== wait) return
      before = now
    }
    this.#recordMiss(wait)
  }
}
