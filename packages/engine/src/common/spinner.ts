// The option `spin` in Node.js, for engines and their program. A pending immediate makes the event loop poll its descriptors
// without sleeping, so no other event is delayed. czmq_engine/spinning.py has the same rules.
//
// It does not yield the core. Node.js can do that only through `node:wasi`, which gains nothing on idle cores, and makes calls
// up to eight times as slow on busy ones: each yield gives another process a whole time slice.

import { availableParallelism } from 'node:os'
import { performance } from 'node:perf_hooks'

/** After so many long waits in a row, spinning stops. */
const MOST_MISSES = 4
/** It is then tried on one of so many waits. The others do not count: on busy cores, spinning is what makes waits long. */
const RETRY = 32

/** Null if spinning is off, or if this process has one core: the sender of the message needs that core. */
export function spinnerFor(microseconds = 0): Spinner | null {
  return microseconds > 0 && availableParallelism() > 1 ? new Spinner(microseconds) : null
}

/** Keeps the event loop awake at the beginning of each wait for a message. */
export class Spinner {
  readonly #milliseconds: number
  readonly #clock: { now(): number }
  #isWaiting = false
  /** When this wait becomes a long one; 0 if it does not spin. */
  #deadline = 0
  #misses = 0
  #skipped = 0
  #isScheduled = false

  constructor(microseconds: number, clock: { now(): number } = performance) {
    this.#clock = clock
    this.#milliseconds = microseconds / 1000
  }

  /** Begins a wait, unless one has begun. */
  begin(): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    if (this.#misses >= MOST_MISSES && ++this.#skipped < RETRY) return
    this.#skipped = 0
    this.#deadline = this.#clock.now() + this.#milliseconds
    this.#schedule()
  }

  /** The message has arrived. */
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
