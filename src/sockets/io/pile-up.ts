import { queueMicrotask } from '../../common/timers.ts'
import { currentIteration } from './iteration.ts'

/**
 * The warning is emitted after the number of waiting calls has reached a new peak in this many event loop
 * iterations.
 */
const MAX_GROWING_ITERATIONS = 24
/** How many synchronous bursts of calls are counted on a new socket. Counting a burst costs a microtask. */
const COUNTED_BURSTS = 16

/**
 * Warns once if waiting receives pile up. That indicates abandoned calls, which take the messages meant for
 * later calls. A high count alone proves nothing, because a program may run any number of concurrent readers.
 * But such a pool of readers reaches its size in a few steps, while the number of abandoned calls keeps
 * growing.
 */
export class PileUpDetector {
  #peakCalls = 0
  #growingIterations = 0
  #iteration = -1
  #burstsLeft = COUNTED_BURSTS
  #callsInBurst = 0

  /**
   * Counts a receive, even if it does not wait, to learn the size of a pool of readers that start together.
   * If messages are already queued, those readers begin to wait one by one, which would look like a pile-up.
   */
  countCall(): void {
    if (this.#burstsLeft > 0 && this.#callsInBurst++ === 0) queueMicrotask(this.#endBurst.bind(this))
  }

  #endBurst(): void {
    this.#peakCalls = Math.max(this.#peakCalls, this.#callsInBurst)
    this.#callsInBurst = 0
    this.#burstsLeft--
  }

  /** Records the number of waiting calls. Call it when a receive without a timeout starts to wait. */
  countWaiting(calls: number, socketName: string): void {
    if (calls <= this.#peakCalls) return
    this.#peakCalls = calls
    const iteration = currentIteration()
    if (iteration === this.#iteration) return
    this.#iteration = iteration
    if (++this.#growingIterations !== MAX_GROWING_ITERATIONS) return
    process.emitWarning(
      `${calls} calls are waiting to receive from one ${socketName}, and their number keeps growing. ` +
        'A call that Promise.race has given up still takes a message. To limit a wait, use receive({ timeout }).',
      { type: 'CzmqWarning', code: 'CZMQ_WAITING_RECEIVES' },
    )
  }
}
