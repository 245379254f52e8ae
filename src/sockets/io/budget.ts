import { monotonicTime, setImmediate } from '../../common/timers.ts'
import { currentIteration } from './iteration.ts'

/** The number of messages that a socket may send and receive before it yields to timers and other I/O. */
const SOCKET_BUDGET = 512
/** When budgets are refilled, all throttled sockets of a thread share this number of messages. */
const THREAD_BUDGET = 4096
/**
 * A large frame is charged to the budget as one extra message per this many bytes. Without that charge, 512
 * frames of 1 MiB would delay a timer by a second.
 */
export const BYTES_PER_BUDGET_UNIT = 8192
/** How long a socket may run in one event loop iteration before it yields, even if it has budget left. */
export const TIME_SLICE_MS = 5
/** The maximum number of messages between two readings of the clock that enforces `TIME_SLICE_MS`. */
const MAX_CLOCK_STRIDE = 16
/** If two clock readings are further apart than this, the clock is read for every message. */
const SLOW_STRIDE_MS = 1

/** The number of sockets that have used up their budget and wait for the next event loop iteration. */
let throttledSockets = 0

/** Limits the messages and the time that a socket may use in one event loop iteration. */
export class Budget {
  /** The number of messages that are left; zero or less if the socket must yield. */
  left = SOCKET_BUDGET
  #isThrottled = false
  #stride = 1
  #messagesUntilClockRead = 1
  #clockReadAt = 0
  #sliceStart = 0
  /** The event loop iteration in which the current time slice began; -1 after a refill. */
  #sliceIteration = -1
  #refilled: Promise<void> | null = null
  #resolveRefilled: (() => void) | null = null

  /** Charges one message to the budget. Returns false if the budget was already used up. */
  take(): boolean {
    if (--this.#messagesUntilClockRead === 0) this.#readClock()
    return this.left-- > 0
  }

  /**
   * Charges a large frame as several messages. Such frames take time to copy, and are freed only between
   * event loop iterations.
   */
  charge(bytes: number): void {
    if (bytes >= BYTES_PER_BUDGET_UNIT) this.left -= Math.trunc(bytes / BYTES_PER_BUDGET_UNIT)
  }

  #readClock(): void {
    const now = monotonicTime()
    this.#stride = now - this.#clockReadAt > SLOW_STRIDE_MS ? 1 : Math.min(2 * this.#stride, MAX_CLOCK_STRIDE)
    this.#messagesUntilClockRead = this.#stride
    this.#clockReadAt = now
    if (now - this.#sliceStart < TIME_SLICE_MS) return
    const iteration = currentIteration()
    if (iteration === this.#sliceIteration) this.left = 0
    this.#sliceIteration = iteration
    this.#sliceStart = now
  }

  refill(): void {
    this.left = Math.min(SOCKET_BUDGET, Math.ceil(THREAD_BUDGET / Math.max(1, throttledSockets)))
    this.#sliceIteration = -1
    if (this.#resolveRefilled === null) return
    this.#resolveRefilled()
    this.#refilled = null
    this.#resolveRefilled = null
  }

  /** Resolves at the next refill. */
  get refilled(): Promise<void> {
    this.#refilled ??= new Promise((resolve) => {
      this.#resolveRefilled = resolve
    })
    return this.#refilled
  }

  /** Refills the budget in an immediate, which runs after timers and I/O, and then calls `resume`. */
  throttle(resume: () => void): void {
    if (this.#isThrottled) return
    this.#isThrottled = true
    throttledSockets++
    setImmediate(() => {
      this.#isThrottled = false
      this.refill()
      throttledSockets--
      resume()
    })
  }
}
