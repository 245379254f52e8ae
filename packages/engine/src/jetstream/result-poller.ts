// Polls the records of pending items in groups, because a round trip can take a second on a slow link
// that is busy with uploads. Reading results sooner also saves memory, because `map()` keeps each item
// until its result has been read.

import { BASE_READS, READ_GROWTH } from './byte-budget.ts'
import type { PendingItem } from './pending-item.ts'
import { LARGE_MESSAGE_BYTES, NEAR_LOOKAHEAD, POLL_MS_PER_TASK } from './result-watcher.ts'

/** The largest group on a short link. A link counts as long if the byte budget allows more reads than this. */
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
  /** Returns how many reads of unknown size the byte budget allows at once. */
  getMaxReads(): number
}

export class ResultPoller {
  readonly #items: PolledItems
  /** The number of results since the last large result. */
  #smallCount = 0
  #lastResultBytes = 0
  /** The number of results that the last poll has found. */
  #foundCount = 0
  /** The total size of those results. */
  #foundBytes = 0
  /** The number of running tasks that the last full poll has seen. */
  #runningCount = 0
  /** Until this time, near polls are not full: they stop at running tasks, too. */
  #fullPollTime = 0

  constructor(items: PolledItems) {
    this.#items = items
  }

  recordResult(bytes: number): void {
    this.#smallCount = bytes > LARGE_MESSAGE_BYTES ? 0 : this.#smallCount + 1
    this.#lastResultBytes = bytes
  }

  /**
   * Reads the items' records in groups of increasing size. Stops after `lookahead` consecutive items whose
   * tasks have not started. Resolves to the number of running tasks.
   */
  async poll(items: PendingItem[], lookahead: number): Promise<number> {
    const isFull = lookahead > NEAR_LOOKAHEAD || performance.now() >= this.#fullPollTime
    const running: PendingItem[] = []
    const isLong = this.#items.getMaxReads() > MAX_GROUP_SIZE

    // On a long link, a needless read costs less than another round trip
    let size = Math.max(lookahead, isLong ? 2 * this.#foundCount : this.#foundCount)
    let expectedBytes = this.#foundCount > 0 ? Math.ceil(this.#foundBytes / this.#foundCount) : undefined
    this.#foundCount = this.#foundBytes = 0

    for (let misses = 0; misses < lookahead && items.length > 0; size *= isLong ? READ_GROWTH : 2) {
      const group = isLong
        ? this.#read(items, Math.min(size, this.#items.getMaxReads()), expectedBytes)
        : this.#readOverShortLink(items, size)
      // From here on, the byte budget has its own estimate
      expectedBytes = undefined

      for (const item of group) {
        await item.step
        const isPending = this.#items.isPending(item)
        misses = isPending && !(isFull && item.isRunning) ? misses + 1 : 0
        if (item.isRunning) running.push(item)
        if (isPending) continue
        this.#foundCount++
        this.#foundBytes += item.recordBytes
      }
    }

    if (isFull) this.#scheduleFullPoll(running)
    return this.#runningCount
  }

  /** Each running task costs a request, so full polls pause, but no longer than a typical task has been running. */
  #scheduleFullPoll(running: PendingItem[]): void {
    const now = performance.now()
    for (const item of running) item.runningSince ||= now
    const medianAgeMs = now - (running[running.length >> 1]?.runningSince ?? now)
    this.#runningCount = running.length
    this.#fullPollTime = now + Math.min(POLL_MS_PER_TASK * running.length, medianAgeMs)
  }

  #readOverShortLink(items: PendingItem[], size: number): PendingItem[] {
    // If the last N results were small, assume that the next N are small too. Their reads then get an
    // estimate in bytes. Without an estimate, the byte budget starts only a few reads at a time
    const smallSize = Math.min(size, BASE_READS)
    if (this.#smallCount >= smallSize) return this.#read(items, smallSize, this.#lastResultBytes)
    return this.#read(items, Math.min(size, MAX_GROUP_SIZE), undefined)
  }

  /** Removes up to `size` items from the list, starts to read them, and returns them. */
  #read(items: PendingItem[], size: number, expectedBytes: number | undefined): PendingItem[] {
    const group = items.splice(0, size)
    for (const item of group) this.#items.read(item, expectedBytes)
    return group
  }
}
