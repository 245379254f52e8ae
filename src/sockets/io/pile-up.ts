import { queueMicrotask } from '../../common/timers.ts'
import { currentIteration } from './iteration.ts'

/** The number of event loop iterations in which more calls than ever must wait, before the warning. */
const MAX_GROWING_ITERATIONS = 24
/** The number of a socket's first synchronous runs of calls that are counted. Each costs a microtask. */
const COUNTED_RUNS = 16

/**
 * Warns once if waiting receives pile up, because abandoned calls take other calls' messages. Their number
 * cannot show that, because a pool of readers may have any size. But a pool starts in a few steps, while
 * abandoned calls keep adding to it.
 */
export class PileUpDetector {
  #mostCalls = 0
  #growingIterations = 0
  #iteration = -1
  #runsLeft = COUNTED_RUNS
  #callsInRun = 0

  /**
   * Counts a call that may not have to wait. A pool that starts with a backlog shows its size only in this
   * way: its readers begin to wait one by one, after their work.
   */
  countCall(): void {
    if (this.#runsLeft > 0 && this.#callsInRun++ === 0) queueMicrotask(this.#endRun.bind(this))
  }

  #endRun(): void {
    this.#mostCalls = Math.max(this.#mostCalls, this.#callsInRun)
    this.#callsInRun = 0
    this.#runsLeft--
  }

  /** Records the number of waiting calls, after one without a timeout was added. */
  countWaiting(calls: number, socketName: string): void {
    if (calls <= this.#mostCalls) return
    this.#mostCalls = calls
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
