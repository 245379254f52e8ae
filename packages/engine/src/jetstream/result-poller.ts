// Polls the records of pending items in groups, because a round trip can take a second on a slow link
// that is busy with uploads. Reading results sooner also saves memory, because `map()` keeps each item
// until its result has been read.

import { BASE_READS } from './byte-budget.ts'
import type { PendingItem } from './pending-item.ts'
import { LARGE_MESSAGE_BYTES } from './result-watcher.ts'

const MAX_GROUP_SIZE = 128

export interface PolledItems {
  /**
   * Reads the item's record after the item's earlier operations have finished.
   *
   * @param expectedBytes the estimated size of the record. If the size is unknown, `ByteBudget` starts with
   *   two concurrent reads, and allows more as they finish
   */
  read(item: PendingItem, expectedBytes: number | undefined): void
  isPending(item: PendingItem): boolean
}

export class ResultPoller {
  readonly #items: PolledItems
  /** The number of results since the last large result. */
  #smallCount = 0
  #lastResultBytes = 0
  /** The number of results that the last poll has found. */
  #foundCount = 0

  constructor(items: PolledItems) {
    this.#items = items
  }

  recordResult(bytes: number): void {
    this.#smallCount = bytes > LARGE_MESSAGE_BYTES ? 0 : this.#smallCount + 1
    this.#lastResultBytes = bytes
  }

  /**
   * Reads the items' records in groups of increasing size. Stops after `lookahead` consecutive items whose
   * tasks have not started. Resolves to the number of running tasks that it has seen.
   */
  async poll(items: PendingItem[], lookahead: number): Promise<number> {
    let [unstarted, running, found] = [0, 0, 0]
    for (
      let size = Math.max(lookahead, this.#foundCount);
      unstarted < lookahead && items.length > 0;
      size *= 2
    )
      for (const item of this.#readGroup(items, size)) {
        await item.step
        const isPending = this.#items.isPending(item)
        unstarted = isPending && !item.isRunning ? unstarted + 1 : 0
        if (item.isRunning) running++
        if (!isPending) found++
      }
    this.#foundCount = found
    return running
  }

  /** Removes up to `size` items from the list, starts to read them, and returns them. */
  #readGroup(items: PendingItem[], size: number): PendingItem[] {
    // If the last N results were small, assume that the next N are small too. Their reads then get an
    // estimate in bytes. Without an estimate, the byte budget starts only a few reads at a time
    const expectsSmall = this.#smallCount >= Math.min(size, BASE_READS)
    const group = items.splice(0, Math.min(size, expectsSmall ? BASE_READS : MAX_GROUP_SIZE))
    for (const item of group) this.#items.read(item, expectsSmall ? this.#lastResultBytes : undefined)
    return group
  }
}
