// Buffers a map's outcomes in the order in which they will be read.

import type { EngineQueue } from './engine-queue.ts'

/** The outcome of one item. */
export interface Outcome {
  readonly index: number
  /** The engine to which the item was assigned, even if sending the item failed. */
  readonly engineQueue: EngineQueue
  /** The result, or the error. */
  readonly value: unknown
  readonly failed: boolean
}

export class ResultBuffer {
  readonly #isOrdered: boolean
  /** The entry at `#start` is the next outcome to be read. */
  #outcomes: (Outcome | undefined)[] = []
  #start = 0
  #nextIndex = 0

  constructor(isOrdered: boolean) {
    this.#isOrdered = isOrdered
  }

  add(outcome: Outcome): void {
    if (this.#isOrdered) this.#outcomes[this.#start + outcome.index - this.#nextIndex] = outcome
    else this.#outcomes.push(outcome)
  }

  /** Removes and returns the next outcome, or undefined if it is not ready yet. */
  take(): Outcome | undefined {
    const outcome = this.#outcomes[this.#start]
    if (outcome === undefined) return undefined
    this.#outcomes[this.#start] = undefined
    this.#start++
    this.#nextIndex++
    if (this.#start >= 1024 || this.#start === this.#outcomes.length) {
      this.#outcomes = this.#outcomes.slice(this.#start)
      this.#start = 0
    }
    return outcome
  }
}
