// Limits the number of tasks that have been sent and have no reply. With tiny tasks, a few workers already keep a
// dispatcher busy. Sending to more of them would only shrink the batches, or add work for the garbage collector.

import type { Batch } from './link.ts'

export const WINDOW_TASKS = 4096
/** The batches of a full window expire after this time, so that slow, distant or stuck workers hold up no others. */
export const WINDOW_MS = 5

/**
 * Batches shrink with the waiting tasks, so that the last ones are spread over the slots that the window can fill.
 * One task is left for each other slot, because the tasks may be much longer than the earlier ones.
 */
export function chooseBatchSize(most: number, waitingCount: number, slots: number): number {
  const windowSlots = Math.min(slots, WINDOW_TASKS / most)
  const shared = Math.max(1, waitingCount - (slots - windowSlots))
  return Math.min(most, Math.ceil(shared / (2 * windowSlots)))
}

/** Counts the tasks of the recent batches that have no reply yet. */
export class SendWindow {
  /** The number of tasks that each batch counts for. */
  readonly #shares = new Map<Batch, number>()
  #taskCount = 0
  /** Whether a batch has expired, and none has been answered in time since. */
  #isStalled = false

  get isFull(): boolean {
    return this.#taskCount >= WINDOW_TASKS
  }

  /**
   * A long map begins with few tasks, which would go to all workers one by one. So its batches of several tasks
   * count as full ones, for as long as the replies are quick.
   */
  add(batch: Batch): void {
    const { sent, link, tasks } = batch
    const countsAsFull = sent > 1 && !this.#isStalled && tasks[0]?.owner.canFillWindow
    const share = countsAsFull ? link.pace.batchSize : sent
    this.#shares.set(batch, share)
    this.#taskCount += share
  }

  delete(batch: Batch): void {
    const share = this.#shares.get(batch)
    if (share === undefined) return
    this.#shares.delete(batch)
    this.#taskCount -= share
    this.#isStalled = false
  }

  /** Stops counting the batches that were sent up to this time. */
  expire(time: number): void {
    for (const batch of this.#shares.keys()) {
      if (batch.sentAt > time) return
      this.delete(batch)
      this.#isStalled = true
    }
  }
}
