// Results on their way to the program that reads them.

import { WaitingReaders } from '../schedule/waiting-readers.ts'

/** The outcome of an item. */
export type SettledItem<T> =
  | { status: 'fulfilled'; index: number; value: T }
  | { status: 'rejected'; index: number; reason: unknown }

export interface ItemOutcome {
  readonly index: number
  /** The result, or the error. */
  readonly value: unknown
  readonly failed: boolean
}

export function settledOf({ index, value, failed }: ItemOutcome): SettledItem<unknown> {
  return failed ? { status: 'rejected', index, reason: value } : { status: 'fulfilled', index, value }
}

export class Reading {
  readonly #isOrdered: boolean
  readonly #outcomes = new Map<number, ItemOutcome>()
  readonly #readers: WaitingReaders<ItemOutcome>
  #next = 0

  /** @param take what readers call who do not wait: it decides when there are no more results */
  constructor(isOrdered: boolean, take: () => ItemOutcome | undefined | null) {
    this.#isOrdered = isOrdered
    this.#readers = new WaitingReaders(take)
  }

  get isEmpty(): boolean {
    return this.#outcomes.size === 0
  }

  add(outcome: ItemOutcome): void {
    this.#outcomes.set(outcome.index, outcome)
    this.wake()
  }

  /** The next result, or undefined if it is not there yet. */
  shift(): ItemOutcome | undefined {
    const [first] = this.#isOrdered ? [this.#outcomes.get(this.#next)] : this.#outcomes.values()
    if (first === undefined) return undefined
    this.#outcomes.delete(first.index)
    this.#next++
    return first
  }

  wait(): Promise<ItemOutcome | null> {
    const next = this.#readers.add()
    this.wake()
    return next
  }

  /** Gives results to those who wait for them. */
  wake(): void {
    this.#readers.wake()
  }
}
