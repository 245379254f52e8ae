import { queueMicrotask } from '../../common/timers.ts'
import { currentIteration } from './iteration.ts'

/**
 * The warning is emitted once the number of waiting calls has reached a new peak in this many
 * different event loop iterations.
 */
const MAX_GROWING_ITERATIONS = 24
/**
 * The number of bursts that are measured on each socket. A burst is a group of `receive` calls made in
 * one run of synchronous code. The number is limited because each measurement costs a microtask.
 */
const COUNTED_BURSTS = 16

/**
 * Warns once if the number of waiting receives keeps growing. Such growth suggests that the program abandons
 * calls, for example with `Promise.race`, and abandoned calls take the messages meant for later calls. A high
 * but stable number causes no warning, because a program may run many concurrent readers.
 */
export class PileUpDetector {
  #peakCalls = 0
  #growingIterations = 0
  #iteration = -1
  #burstsLeft = COUNTED_BURSTS
  #callsInBurst = 0

  /**
   * Counts a receive towards the current burst, even if the receive does not wait. After a burst of N
   * receives, up to N waiting calls do not count as growth. This prevents a false warning if N readers start
   * together, and then begin to wait one by one as the queued messages run out.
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
