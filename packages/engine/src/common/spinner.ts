// Implements the `spin` option for Node.js engines and for the program. To spin is to poll for a message
// instead of sleeping. The spinner keeps a `setImmediate` callback pending, so the event loop polls without
// sleeping and still handles other events. czmq_engine/spinning.py follows the same rules.
//
// The spinner does not yield the CPU. Node.js can only yield through `node:wasi`, which gains nothing on idle
// cores. On busy cores, yielding makes calls up to eight times slower, because each yield gives another
// process a whole time slice.

import { availableParallelism } from 'node:os'
import { performance } from 'node:perf_hooks'

/** Spinning stops after this many consecutive waits that outlast the spin time. */
const MAX_MISSES = 4
/**
 * After spinning has stopped, one in this many waits spins again as a trial. The other waits are not timed:
 * on busy cores, spinning itself makes waits long, so a wait without it proves nothing.
 */
const WAITS_PER_RETRY = 32

/**
 * Creates a spinner. Returns null if spinning is off, or if the machine has only one core. Spinning would
 * then take that core from the process that has to send the message.
 */
export function createSpinner(microseconds = 0): Spinner | null {
  return microseconds > 0 && availableParallelism() > 1 ? new Spinner(microseconds) : null
}

/** Keeps the event loop from sleeping at the start of each wait for a message. */
export class Spinner {
  readonly #spinMs: number
  readonly #clock: { now(): number }
  #isWaiting = false
  /** The time at which the current wait stops spinning; 0 if it does not spin. */
  #deadline = 0
  #misses = 0
  #skippedWaits = 0
  #isScheduled = false

  constructor(microseconds: number, clock: { now(): number } = performance) {
    this.#clock = clock
    this.#spinMs = microseconds / 1000
  }

  /** Starts a wait, unless one is already in progress. */
  begin(): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    if (this.#misses >= MAX_MISSES && ++this.#skippedWaits < WAITS_PER_RETRY) return
    this.#skippedWaits = 0
    this.#deadline = this.#clock.now() + this.#spinMs
    this.#schedule()
  }

  /** Ends the wait because a message has arrived. */
  end(): void {
    if (this.#deadline !== 0) this.#misses = this.#clock.now() > this.#deadline ? this.#misses + 1 : 0
    this.#isWaiting = false
    this.#deadline = 0
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(this.#stayAwake)
  }

  readonly #stayAwake = (): void => {
    this.#isScheduled = false
    if (this.#clock.now() < this.#deadline) this.#schedule()
  }
}
