// Flow control for a map: limits the items per batch, and the items whose results have not been read.

import type { KnownFunction } from '../tasks/known.ts'
import type { MapOptions } from './options.ts'

/** The default amount of work that an engine is sent in advance. */
export const AHEAD = 10
/** The default number of unread items per engine. */
const WINDOW = 64
/** The number of unread batches per engine, if items are short enough to be batched. */
const LISTS = 6
/** The maximum number of items in a batch. */
const LONGEST_LIST = 512
/** The maximum size of a batch with several items. */
const LARGEST_LIST = 1_000_000
/**
 * The maximum size of the unread items and results per engine, unless the caller sets `window`. Two items are
 * always allowed, so that the engine need not wait.
 */
const LARGEST_WINDOW = 64_000_000

export class Window {
  readonly #uses: KnownFunction
  readonly #options: MapOptions
  #taken = 0
  #read = 0
  /** The average sizes of an item and of a result, in bytes. */
  readonly #bytes = { item: new Average(), result: new Average() }

  constructor(uses: KnownFunction, options: MapOptions) {
    this.#uses = uses
    this.#options = options
  }

  /** The index of the next item. */
  get taken(): number {
    return this.#taken
  }

  /** The number of items that have been taken, but whose results have not been read. */
  get open(): number {
    return this.#taken - this.#read
  }

  take(count: number): void {
    this.#taken += count
  }

  read(): void {
    this.#read++
  }

  /** Records the size of a message that contains `count` items or results. */
  weigh(what: 'item' | 'result', count: number, bytes: number): void {
    this.#bytes[what].add(bytes / count)
  }

  get #bytesPerItem(): number {
    return this.#bytes.item.value + this.#bytes.result.value
  }

  /**
   * The number of items per batch, chosen to take half of the `ahead` time. With a timeout it is 1, because
   * the timeout applies per item.
   */
  get listLength(): number {
    const { usual } = this.#uses
    if (usual === null || this.#options.timeout !== undefined) return 1
    const byTime = (this.#options.ahead ?? AHEAD) / 2 / usual
    const bySize = LARGEST_LIST / this.#bytesPerItem
    return Math.max(1, Math.floor(Math.min(byTime, bySize, LONGEST_LIST)))
  }

  /**
   * Returns the number of items that may be taken now.
   *
   * @param engines the number of engines that share the window
   */
  room(engines: number): number {
    const all = (this.#options.window ?? this.#usual) * Math.max(1, engines)
    const room = all - this.open
    // Wait for more room, or a reader that takes one result at a time would cause single-item batches
    return room < Math.min(this.listLength, all / 4) ? 0 : room
  }

  get #usual(): number {
    const bySize = Math.floor(LARGEST_WINDOW / this.#bytesPerItem)
    return Math.min(Math.max(WINDOW, LISTS * this.listLength), Math.max(2, bySize))
  }
}

/** An exponential moving average. */
class Average {
  value = 0
  #isEmpty = true

  add(value: number): void {
    this.value += (value - this.value) / (this.#isEmpty ? 1 : 4)
    this.#isEmpty = false
  }
}
