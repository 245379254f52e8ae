/**
 * A bounded log of recent items. Each reader keeps its own position in the log, so no queue builds up for a
 * slow reader.
 */
export class ChangeLog<Item> {
  readonly #limit: number
  #items: Item[] = []
  #end = 0
  readonly #waiting = new Set<() => void>()
  #isClosed = false

  /** Creates an empty log that keeps at least the latest `limit` items. */
  constructor(limit: number) {
    this.#limit = limit
  }

  /** The total number of items appended so far. */
  get end(): number {
    return this.#end
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Ends all readers once they have read the remaining items. */
  close(): void {
    this.#isClosed = true
    for (const each of [...this.#waiting]) each()
  }

  append(item: Item): void {
    this.#items.push(item)
    this.#end++
    if (this.#items.length >= 2 * this.#limit) this.#items = this.#items.slice(-this.#limit)
    for (const each of [...this.#waiting]) each()
  }

  /**
   * Returns the items that were appended since `end` had the value `position`. Returns null if some of them
   * have been dropped, or if `position` is beyond the end.
   */
  itemsAfter(position: number): Item[] | null {
    const first = this.#end - this.#items.length
    return position >= first && position <= this.#end ? this.#items.slice(position - first) : null
  }

  /** Calls the listener on each append, and on close. Returns a function that removes the listener. */
  listen(listener: () => void): () => void {
    this.#waiting.add(listener)
    return () => this.#waiting.delete(listener)
  }
}

/**
 * Converts log items into the values that a reader yields. `items` is null if the reader fell so far behind
 * that the log dropped items before they were read.
 */
export type Translate<Item, Out> = (items: Item[] | null, end: number) => Out[]

/**
 * Iterates over a {@link ChangeLog}. This is not an async generator, because `return()` must take effect even
 * while `next()` is pending.
 */
export class ChangeLogReader<Item, Out> implements AsyncIterableIterator<Out> {
  readonly #log: ChangeLog<Item>
  readonly #translate: Translate<Item, Out>
  #position: number
  #buffered: Out[]
  readonly #waiting: ((result: IteratorResult<Out>) => void)[] = []
  #unlisten: (() => void) | null = null
  #hasEnded = false

  /**
   * Creates a reader that follows the log from `position`.
   *
   * @param first - The values to yield before the items of the log.
   */
  constructor(log: ChangeLog<Item>, position: number, translate: Translate<Item, Out>, first: Out[] = []) {
    this.#log = log
    this.#position = position
    this.#translate = translate
    this.#buffered = first
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  async next(): Promise<IteratorResult<Out>> {
    if (this.#hasEnded) return { value: undefined, done: true }
    this.#fill()
    const value = this.#buffered.shift()
    if (value !== undefined) return { value, done: false }
    if (this.#log.isClosed) return this.return()
    this.#unlisten ??= this.#log.listen(() => this.#wake())
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  #fill(): void {
    if (this.#buffered.length > 0 || this.#position === this.#log.end) return
    const items = this.#log.itemsAfter(this.#position)
    this.#position = this.#log.end
    this.#buffered = this.#translate(items, this.#position)
  }

  #wake(): void {
    while (this.#waiting.length > 0) {
      this.#fill()
      const value = this.#buffered.shift()
      if (value === undefined) {
        if (this.#log.isClosed) void this.return()
        return
      }
      this.#waiting.shift()?.({ value, done: false })
    }
  }

  async return(): Promise<IteratorResult<Out>> {
    this.#hasEnded = true
    this.#unlisten?.()
    this.#buffered = []
    for (const each of this.#waiting.splice(0)) each({ value: undefined, done: true })
    return { value: undefined, done: true }
  }
}
