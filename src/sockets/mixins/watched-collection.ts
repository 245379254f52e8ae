import { warnOnce } from '../../common/warnings.ts'

/**
 * Warns if an array, Set or Map is emptied or refilled while `sendMany` reads it. A copy would not do: programs
 * append to a work list, or empty it to stop. The maps of @czmq/engine follow the same rule.
 */
export class WatchedCollection {
  readonly #items: Iterable<unknown>
  readonly #signal: AbortSignal | undefined
  /** The size at the time of the call; 0 for any other iterable. */
  readonly #size: number = 0
  /** The last item at the time of the call, or the last key of a Map. */
  readonly #last: unknown
  #isLastKeyUnread = false
  #count = 0

  /** @param signal - Suppresses the warning once it is aborted. */
  constructor(items: Iterable<unknown>, signal: AbortSignal | undefined) {
    this.#items = items
    this.#signal = signal
    if (Array.isArray(items)) {
      this.#size = items.length
      this.#last = items.at(-1)
    } else if (items instanceof Set || items instanceof Map) {
      this.#size = items.size
      this.#isLastKeyUnread = items.size > 0
      for (const key of items.keys()) this.#last = key
    }
  }

  /** Call it for each item that is read. */
  checkItem(item: unknown): void {
    this.#count++
    if (this.#isLastKeyUnread) {
      const key: unknown = this.#items instanceof Map && Array.isArray(item) ? item[0] : item
      this.#isLastKeyUnread = !Object.is(key, this.#last)
    } else if (this.#count === this.#size && Array.isArray(this.#items) && !Object.is(item, this.#last))
      this.#warn()
  }

  /** Call it when the iteration has ended. */
  checkEnd(): void {
    if (this.#count < this.#size || this.#isLastKeyUnread) this.#warn()
  }

  #warn(): void {
    if (this.#signal?.aborted) return
    warnOnce(
      'CZMQ_CHANGED_MESSAGES',
      'A collection was changed while sendMany was reading it, so messages may be missing or repeated. To reuse it, pass [...batch] or batch.splice(0). To stop the call, use a signal',
    )
  }
}
