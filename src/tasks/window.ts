// Limits the number of tasks that have been sent and have no reply. With tiny tasks, a few workers already keep a
// dispatcher busy. Sending to more of them would only shrink the batches, or add work for the garbage collector.

import type { Batch } from './link.ts'

export const WINDOW_TASKS = 8192
/** After this time, a full window is cleared, so that slow, distant or stuck workers do not hold up the others. */
export const WINDOW_MS = 10

/**
 * Batches shrink with the waiting tasks, so that the last ones are spread over the slots that the window can fill.
 * One task is left for each other slot, because the tasks may be much longer than the earlier ones.
 */
export function chooseBatchSize(most: number, waitingCount: number, slots: number): number {
  const windowSlots = Math.min(slots, WINDOW_TASKS / most)
  const shared = Math.max(1, waitingCount - (slots - windowSlots))
  return Math.min(most, Math.ceil(shared / (2 * windowSlots)))
}

/** Counts the tasks of the batches that were sent since it was last cleared, and have no reply yet. */
export class SendWindow {
  readonly #batches = new Set<Batch>()
  #taskCount = 0

  get isFull(): boolean {
    return this.#taskCount >= WINDOW_TASKS
  }

  add(batch: Batch): void {
    this.#batches.add(batch)
    this.#taskCount += batch.sent
  }

  delete(batch: Batch): void {
    if (this.#batches.delete(batch)) this.#taskCount -= batch.sent
  }

  clear(): void {
    this.#batches.clear()
    this.#taskCount = 0
  }
}
