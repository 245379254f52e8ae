import { INITIAL_WINDOW_ITEMS, MAX_WINDOW_ITEMS, WINDOW_BYTES } from './stream-port.ts'

/**
 * The minimum number of items in a message for the prefetch count to be doubled. It is doubled if such a
 * message arrives while the reader is waiting, because the reader is then faster than the items arrive.
 */
const LARGE_BATCH_ITEMS = 64

/**
 * The maximum number of unread bytes that a reader confirms. It is the size of 256 chunks of a file. With a
 * smaller buffer, a slow reader keeps its sender waiting longer, and a sender that is closing waits only a few
 * seconds.
 */
const BUFFER_BYTES = 16 * 1024 * 1024

/** The items of one message, of which those from index `next` are unread. */
export interface BufferedItems {
  readonly values: unknown[]
  next: number
  readonly bytes: number
}

/** The flow control of a stream's reader. It decides how many items to request, and how many to confirm. */
export class InflowWindow {
  /** The number of items to prefetch. */
  #prefetch = INITIAL_WINDOW_ITEMS
  #isLimited = false
  #consumedCount = 0
  #granted = 0
  /** The size of the messages that were read since the last request. */
  #consumedBytes = 0

  /** The number of items that were requested since the start of the stream. */
  get granted(): number {
    return this.#granted
  }

  /** Sets a fixed prefetch count. */
  limit(ahead: number): void {
    this.#prefetch = Math.min(ahead, INITIAL_WINDOW_ITEMS)
    this.#isLimited = true
  }

  /** Adapts the prefetch count to a message that has arrived while the reader was waiting. */
  grow(itemCount: number): void {
    if (itemCount >= LARGE_BATCH_ITEMS && !this.#isLimited)
      this.#prefetch = Math.min(2 * this.#prefetch, MAX_WINDOW_ITEMS)
  }

  /** Records that an item was read. `freedBytes` is the size of its message if it was the last, or else 0. */
  consume(freedBytes: number): void {
    this.#consumedCount++
    this.#consumedBytes += freedBytes
  }

  /** Whether enough was read to request more items in advance. */
  get isLow(): boolean {
    return this.#granted - this.#consumedCount < this.#prefetch / 2 || this.#consumedBytes > WINDOW_BYTES / 4
  }

  /** Whether an item was requested for each waiting read. */
  covers(waitingCount: number): boolean {
    return this.#granted >= this.#consumedCount + waitingCount
  }

  /** Extends the window for a new request. */
  advance(waitingCount: number): void {
    this.#granted = this.#consumedCount + Math.max(waitingCount, this.#prefetch)
    this.#consumedBytes = 0
  }

  /**
   * Counts the items that were read, and the unread ones that fit into the buffer. The sender's limit in bytes
   * covers only unconfirmed items, so confirming all of them would let a slow reader collect ever more.
   *
   * Delaying the NEXT until the buffer has room would limit the memory, too. But items would then flow in
   * rare bursts, and a forwarded upload could time out between them.
   */
  countConfirmableItems(batches: readonly BufferedItems[]): number {
    let count = this.#consumedCount
    let freeBytes = BUFFER_BYTES
    for (const batch of batches) {
      freeBytes -= batch.bytes
      if (freeBytes < 0) break
      count += batch.values.length - batch.next
    }
    return count
  }
}
