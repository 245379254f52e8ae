// Buffers a batch's results until the program reads them.

import { WaitingReaders } from '../schedule/waiting-readers.ts'

/** The outcome of an item, as in `Promise.allSettled`. `index` is the item's position in the batch. */
export type SettledItem<T> =
  { status: 'fulfilled'; index: number; value: T } | { status: 'rejected'; index: number; reason: unknown }

export interface ItemOutcome {
  readonly index: number
  /** The result, or the error. */
  readonly value: unknown
  readonly failed: boolean
}

export function toSettledItem({ index, value, failed }: ItemOutcome): SettledItem<unknown> {
  return failed ? { status: 'rejected', index, reason: value } : { status: 'fulfilled', index, value }
}

/** Decodes a result. If JavaScript cannot represent it, only this item fails. */
export function decodeOutcome(index: number, decode: () => unknown): ItemOutcome {
  try {
    return { index, value: decode(), failed: false }
  } catch (error) {
    return { index, value: error, failed: true }
  }
}

export class OutcomeBuffer {
  readonly #isOrdered: boolean
  readonly #outcomes = new Map<number, ItemOutcome>()
  readonly #readers: WaitingReaders<ItemOutcome>
  #next = 0

  /**
   * Creates an empty buffer.
   *
   * @param take returns the next result, undefined if it is not ready yet, or null after the last result
   */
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

  /** Removes and returns the next result, or undefined if it has not arrived yet. */
  shift(): ItemOutcome | undefined {
    const [first] = this.#isOrdered ? [this.#outcomes.get(this.#next)] : this.#outcomes.values()
    if (first === undefined) return undefined
    this.#outcomes.delete(first.index)
    this.#next++
    return first
  }

  /** Like `shift`, but skips the items below `end` that have no result. */
  shiftPastGaps(end: number): ItemOutcome | undefined {
    while (this.#next < end && !this.#outcomes.has(this.#next)) this.#next++
    return this.shift()
  }

  wait(): Promise<ItemOutcome | null> {
    const next = this.#readers.add()
    this.wake()
    return next
  }

  /** Delivers results to the waiting readers. */
  wake(): void {
    this.#readers.wake()
  }
}
