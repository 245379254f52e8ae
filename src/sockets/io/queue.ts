/** First in, first out, at a constant cost; also for what leaves before its turn. */
export class Queue<T> {
  #items: (T | undefined)[] = []
  #head = 0
  /** What has left before its turn and is still among the items, but never the first of them. Made when needed. */
  #gone: Set<T | undefined> | null = null
  /** The size of that, which is asked for with every message. */
  #goneCount = 0

  get size(): number {
    return this.#items.length - this.#head - this.#goneCount
  }

  push(item: T): void {
    this.#items.push(item)
  }

  /** The first item; undefined when there is none. */
  peek(): T | undefined {
    return this.#items[this.#head]
  }

  /** Takes the first item; undefined when there is none. */
  shift(): T | undefined {
    const item = this.#items[this.#head]
    if (this.#head < this.#items.length) this.#items[this.#head++] = undefined
    if (this.#goneCount > 0) this.#skipGone()
    if (this.#head === this.#items.length) {
      this.#items.length = 0
      this.#head = 0
    } else if (this.#head > 1024 && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head)
      this.#head = 0
    }
    return item
  }

  /** Takes out one item that is there, wherever it is. */
  remove(item: T): void {
    if (item === this.peek()) {
      this.shift()
      return
    }
    this.#gone ??= new Set()
    this.#gone.add(item)
    this.#goneCount = this.#gone.size
    // The first one may wait for ever, while others come and go behind it
    if (this.#goneCount > this.size) this.#items = this.drain()
  }

  #skipGone(): void {
    while (this.#gone?.delete(this.#items[this.#head])) this.#items[this.#head++] = undefined
    this.#goneCount = this.#gone?.size ?? 0
  }

  /** Takes all items. */
  drain(): T[] {
    const items = this.#items.slice(this.#head) as T[]
    const left = this.#goneCount > 0 ? items.filter((each) => !this.#gone?.has(each)) : items
    this.#items = []
    this.#head = 0
    this.#gone = null
    this.#goneCount = 0
    return left
  }
}
