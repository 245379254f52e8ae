/** A FIFO queue. Adding and removing take constant amortised time, also in the middle. */
export class Queue<T> {
  #items: (T | undefined)[] = []
  #head = 0
  /** Removed items that are still in `#items`. The head is never one of them. */
  #removed: Set<T | undefined> | null = null
  /** Caches the size of `#removed`, which is read for every message. */
  #removedCount = 0

  get size(): number {
    return this.#items.length - this.#head - this.#removedCount
  }

  push(item: T): void {
    this.#items.push(item)
  }

  /** Returns the first item, or undefined if the queue is empty. */
  peek(): T | undefined {
    return this.#items[this.#head]
  }

  /** Whether any item passes the test. This takes linear time. */
  some(test: (item: T) => boolean): boolean {
    return this.#items.some((each) => each !== undefined && !this.#removed?.has(each) && test(each))
  }

  /** Removes and returns the first item, or undefined if the queue is empty. */
  shift(): T | undefined {
    const item = this.#items[this.#head]
    if (this.#head < this.#items.length) this.#items[this.#head++] = undefined
    if (this.#removedCount > 0) this.#skipRemoved()
    if (this.#head === this.#items.length) {
      this.#items.length = 0
      this.#head = 0
    } else if (this.#head > 1024 && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head)
      this.#head = 0
    }
    return item
  }

  /** Removes an item, which must be in the queue. */
  remove(item: T): void {
    if (item === this.peek()) {
      this.shift()
      return
    }
    this.#removed ??= new Set()
    this.#removed.add(item)
    this.#removedCount = this.#removed.size
    // Compact the array here, too. The first item may stay indefinitely, while later items are added and
    // removed
    if (this.#removedCount > this.size) this.#items = this.drain()
  }

  #skipRemoved(): void {
    while (this.#removed?.delete(this.#items[this.#head])) this.#items[this.#head++] = undefined
    this.#removedCount = this.#removed?.size ?? 0
  }

  /** Takes all items. */
  drain(): T[] {
    const items = this.#items.slice(this.#head) as T[]
    const left = this.#removedCount > 0 ? items.filter((each) => !this.#removed?.has(each)) : items
    this.#items = []
    this.#head = 0
    this.#removed = null
    this.#removedCount = 0
    return left
  }
}
