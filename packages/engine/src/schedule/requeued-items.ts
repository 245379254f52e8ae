// The items that a map must send again: retries, the rest of a batch that ended early, and batches that had not
// started when their engine died.

/** Consecutive items of a map. */
export interface ItemRange {
  /** The index of the first item. */
  readonly first: number
  readonly items: readonly unknown[]
  /** The number of engines that have died while running these items. */
  readonly deaths: number
}

export class RequeuedItems {
  /** In the order of their items, because the reader needs the first ones first. */
  #ranges: ItemRange[] = []
  /** The index of the last item that is still wanted. */
  lastWantedIndex: number = Number.POSITIVE_INFINITY

  get next(): ItemRange | undefined {
    return this.#ranges[0]
  }

  /** The number of items. */
  get count(): number {
    return this.#ranges.reduce((sum, { items }) => sum + items.length, 0)
  }

  add(ranges: readonly ItemRange[]): void {
    this.#ranges = [...ranges, ...this.#ranges]
      .filter(({ first }) => first <= this.lastWantedIndex)
      .sort((one, other) => one.first - other.first)
  }

  /** Takes the first range, or only its first `maxLength` items. */
  take(maxLength: number): ItemRange | null {
    const range = this.#ranges.shift()
    if (range === undefined || range.items.length <= maxLength) return range ?? null
    this.#ranges.unshift(sliceRange(range, maxLength))
    return sliceRange(range, 0, maxLength)
  }

  /** Discards the ranges after an index, including those that are added later. */
  discardAfter(index: number): void {
    this.lastWantedIndex = index
    this.#ranges = this.#ranges.filter(({ first }) => first <= index)
  }
}

export function sliceRange({ first, items, deaths }: ItemRange, start: number, end?: number): ItemRange {
  return { first: first + start, items: items.slice(start, end), deaths }
}

/** Returns one range for each item. */
export function splitRange({ first, items, deaths }: ItemRange): ItemRange[] {
  return items.map((item, offset) => ({ first: first + offset, items: [item], deaths }))
}
