// What becomes of the items of a map, in the order in which it is read.

import type { EngineQueue } from './engine-queue.ts'

/** What has become of one item. */
export interface Outcome {
  readonly index: number
  /** Where; or the engine that it was for, if it could not be sent. */
  readonly engineQueue: EngineQueue
  /** The result, or the error. */
  readonly value: unknown
  readonly failed: boolean
}

export class ResultBuffer {
  readonly #isOrdered: boolean
  /** The first one is that of the next item. */
  #ordered: (Outcome | undefined)[] = []
  #start = 0
  #first = 0

  constructor(isOrdered: boolean) {
    this.#isOrdered = isOrdered
  }

  add(outcome: Outcome): void {
    if (this.#isOrdered) this.#ordered[this.#start + outcome.index - this.#first] = outcome
    else this.#ordered.push(outcome)
  }

  /** The next result, or undefined if it is not there yet. */
  take(): Outcome | undefined {
    const outcome = this.#ordered[this.#start]
    if (outcome === undefined) return undefined
    this.#ordered[this.#start] = undefined
    this.#start++
    this.#first++
    if (this.#start >= 1024 || this.#start === this.#ordered.length) {
      this.#ordered = this.#ordered.slice(this.#start)
      this.#start = 0
    }
    return outcome
  }
}
