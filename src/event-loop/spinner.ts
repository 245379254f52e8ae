import { monotonicTime, setImmediate } from '../common/timers.ts'

/** The largest value of the `spin` option. */
export const MAX_SPIN_MICROSECONDS = 10_000
/**
 * The credit at the start and after each pause, as a number of failed waits (see {@link Spinner}). One
 * attempt is not enough, because the peer may have paused its spinning, too, and then replies late.
 */
const INITIAL_ATTEMPTS = 3
/**
 * How much credit can be saved beyond the initial credit. The reserve keeps spinning from being paused when
 * the thread occasionally loses a time slice.
 */
const MAX_SAVED_MS = 10
/** The cost of a wait that never yields the core, because the thread would not have slept anyway. */
const NEEDLESS_WAIT_MS = 0.003
/** The length of the first pause, in messages. Each further pause is twice as long, until spinning pays again. */
const MIN_PAUSE_MESSAGES = 32
const MAX_PAUSE_MESSAGES = 8192
/**
 * If yielding the core takes longer than this, another thread has had a whole time slice. Sleeping would then
 * be faster than spinning, so the wait counts as failed.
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
 * Busy-waits (spins) for a message for a limited time, which avoids the cost of waking the thread. The
 * descriptor stays watched, so spinning changes only how soon a message is noticed.
 *
 * Spinning runs in a `setImmediate` callback, so the program's own code runs first, and the event loop
 * iterates between two waits. The CPU core is yielded between polls, so that the thread that delivers the
 * message is not starved.
 *
 * A credit, measured in time, stops spinning that does not pay off. A wait that gets its message within the
 * time limit earns a third of the limit. A failed wait costs the limit, or the time spent if that is more.
 * When the credit is used up, spinning is paused. Pauses are counted in messages, so that the attempts between
 * them cost each message next to nothing, however rare messages are.
 */
export class Spinner {
  /** The maximum duration of one wait, in milliseconds. */
  readonly #limit: number
  readonly #target: SpinTarget
  #wait: SpinWait | null = null
  #credit: number
  /** The number of messages that must arrive before spinning resumes. */
  #pause = 0
  #nextPause = MIN_PAUSE_MESSAGES
  #isScheduled = false

  constructor(microseconds: number, target: SpinTarget) {
    this.#limit = microseconds / 1000
    this.#target = target
    this.#credit = INITIAL_ATTEMPTS * this.#limit
  }

  /** Does not spin for the next messages. */
  pause(messages: number): void {
    this.#pause = messages
  }

  /** Begins a wait, unless one is under way or spinning is paused. */
  begin(): void {
    if (this.#wait || this.#pause > 0) return
    this.#wait = { start: monotonicTime(), spun: 0 }
    this.#schedule()
  }

  /** Ends the wait, because a message has arrived. */
  onMessage(): void {
    const wait = this.#wait
    if (wait && wait.spun > 0 && monotonicTime() < wait.start + this.#limit) this.#recordHit()
    else if (wait) this.#recordMiss(wait)
    if (this.#pause > 0) this.#pause--
  }

  #recordHit(): void {
    this.#wait = null
    const maxCredit = INITIAL_ATTEMPTS * this.#limit + MAX_SAVED_MS
    this.#credit = Math.min(this.#credit + this.#limit / 3, maxCredit)
    if (this.#credit === maxCredit) this.#nextPause = MIN_PAUSE_MESSAGES
  }

  #recordMiss({ spun }: SpinWait): void {
    this.#wait = null
    this.#credit -= spun > 0 ? Math.max(spun, this.#limit) : NEEDLESS_WAIT_MS
    if (this.#credit >= this.#limit / 2) return

    // A lost time slice costs as much as many failed waits, so its pause is as many times as long
    const forLostTime = Math.floor(spun / this.#limit) * MIN_PAUSE_MESSAGES
    this.pause(Math.min(Math.max(this.#nextPause, forLostTime), MAX_PAUSE_MESSAGES))
    this.#nextPause = 2 * this.#pause
    this.#credit = INITIAL_ATTEMPTS * this.#limit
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

  /** Polls until the wait is over, or until the event loop has other work. */
  #spin(wait: SpinWait): void {
    // Schedule first, so that the wait continues if `poll` throws
    this.#schedule()
    for (let before = monotonicTime(); before < wait.start + this.#limit;) {
      const isWaiting = this.#target.poll()
      if (this.#wait !== wait) return
      if (!isWaiting) break
      if (!this.#target.yieldCore()) return
      const now = monotonicTime()
      wait.spun += now - before
      if (now - before > SLOW_YIELD_MS) this.#recordMiss(wait)
      if (this.#wait !== wait) return
      before = now
    }
    this.#recordMiss(wait)
  }
}
