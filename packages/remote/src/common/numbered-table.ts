/** What is kept under a number of its own. */
export interface Numbered {
  readonly id: number
}

/** Places at first: a power of two. */
const ROOM = 4
/** More are given back when nothing is there any more. */
const MUCH_ROOM = 4096

/**
 * Things by numbers that mostly count up, as those of calls do. A Map would do, but that its garbage costs a third of a call:
 * when it makes room, its old table holds on to the new one, and so V8 keeps everything that is put into it until it has
 * marked all of the heap.
 */
export class NumberedTable<Item extends Numbered> {
  /** An item is at the place that the last digits of its number say. */
  #places: (Item | undefined)[] = placesFor(ROOM)
  /** Those whose place was taken: by one that is here for long. */
  readonly #others = new Map<number, Item>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get(id: number): Item | undefined {
    const item = this.#places[id & (this.#places.length - 1)]
    if (item?.id === id) return item
    return this.#others.size > 0 ? this.#others.get(id) : undefined
  }

  /** Adds an item, or puts it in the place of the one with its number. */
  set(item: Item): void {
    this.delete(item.id)
    this.#size++
    if (this.#size * 2 > this.#places.length) this.#grow()
    this.#put(item)
  }

  #put(item: Item): void {
    const place = item.id & (this.#places.length - 1)
    if (this.#places[place] === undefined) this.#places[place] = item
    else this.#others.set(item.id, item)
  }

  #grow(): void {
    const items = this.items()
    this.#places = placesFor(this.#places.length * 2)
    this.#others.clear()
    for (const each of items) this.#put(each)
  }

  /** Whether there was one. */
  delete(id: number): boolean {
    const place = id & (this.#places.length - 1)
    if (this.#places[place]?.id === id) this.#places[place] = undefined
    else if (this.#others.size === 0 || !this.#others.delete(id)) return false
    this.#size--
    if (this.#size === 0 && this.#places.length > MUCH_ROOM) this.#places = placesFor(ROOM)
    return true
  }

  /** All items as they are now. */
  items(): Item[] {
    if (this.#size === 0) return []
    const items = this.#places.filter((each) => each !== undefined)
    return this.#others.size > 0 ? [...items, ...this.#others.values()] : items
  }

  /** {@link items} in the order of their numbers. */
  inOrder(): Item[] {
    return this.items().sort((one, other) => one.id - other.id)
  }
}

function placesFor(count: number): undefined[] {
  return new Array<undefined>(count).fill(undefined)
}
