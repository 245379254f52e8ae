import { monotonicTime, setImmediate } from '../common/timers.ts'

/** The largest value of an option `spin`, in microseconds. */
export const MAX_SPIN_MICROSECONDS = 10_000
/** A wait that ends in time earns 1, and one that does not costs 2. Without credit, spinning pauses. */
const MAX_CREDIT = 8
/** A pause lasts this many times as long as the last wait has spun. The factor doubles until the credit is full again. */
const [FIRST_FACTOR, MAX_FACTOR] = [32, 1024]
/** In milliseconds. */
const MAX_PAUSE_MS = 1000
/** If yielding takes this many milliseconds, another thread has got a whole time slice, and sleeping is quicker. */
const SLOW_YIELD_MS = 0.5

/** What a {@link Spinner} waits for. */
export interface SpinTarget {
  /** Handles the messages that have arrived. Returns false if nothing waits for a message any more. */
  poll(): boolean
  /** Lets other threads run. Returns false, without doing so, if the event loop has events to handle. */
  yieldCore(): boolean
}

/** A wait for one message; times are in milliseconds. */
interface Wait {
  readonly deadline: number
  spun: number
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
  #wait: Wait | null = null
  #credit = MAX_CREDIT
  #factor = FIRST_FACTOR
  #pausedUntil = 0
  #isScheduled = false

  constructor(limit: number, target: SpinTarget) {
    this.limit = limit
    this.#target = target
  }

  /** Begins a wait, unless one is under way or spinning is paused. */
  begin(): void {
    if (this.#wait) return
    const now = monotonicTime()
    if (now < this.#pausedUntil) return
    this.#wait = { deadline: now + this.limit / 1000, spun: 0 }
    this.#schedule()
  }

  /** Ends the wait, because a message has arrived. */
  onMessage(): void {
    const wait = this.#wait
    if (!wait) return
    if (monotonicTime() < wait.deadline) this.#hit()
    else this.#miss(wait, 2)
  }

  #hit(): void {
    this.#wait = null
    this.#credit = Math.min(this.#credit + 1, MAX_CREDIT)
    if (this.#credit === MAX_CREDIT) this.#factor = FIRST_FACTOR
  }

  #miss({ spun }: Wait, cost: number): void {
    this.#wait = null
    if (spun === 0) return
    this.#credit = Math.max(this.#credit - cost, 0)
    if (this.#credit > 0) return
    this.#pausedUntil = monotonicTime() + Math.min(spun * this.#factor, MAX_PAUSE_MS)
    this.#factor = Math.min(2 * this.#factor, MAX_FACTOR)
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
  #spin(wait: Wait): void {
    // First, so that the wait continues if `poll` throws
    this.#schedule()
    for (let before = monotonicTime(); before < wait.deadline; ) {
      const isWaiting = this.#target.poll()
      if (this.#wait !== wait) return
      if (!isWaiting) break
      const hasYielded = this.#target.yieldCore()
      const now = monotonicTime()
      wait.spun += now - before
      if (now - before > SLOW_YIELD_MS) this.#miss(wait, MAX_CREDIT)
      if (!hasYielded || this.#wait !== wait) return
      before = now
    }
    this.#miss(wait, 2)
  }
}
