/** An item with a numeric id. */
export interface Numbered {
  readonly id: number
}

/** The initial number of slots; a power of two. */
const ROOM = 4
/** A table with more slots than this shrinks when it becomes empty. */
const MUCH_ROOM = 4096

/**
 * A map for ids that mostly count up, such as call ids. A `Map` would work, but its garbage costs a third of
 * a call. When a `Map` is rehashed, its old table references the new one, so V8 keeps all entries until it
 * has marked the whole heap.
 */
export class NumberedTable<Item extends Numbered> {
  /** An item's slot is given by the low bits of its id. */
  #places: (Item | undefined)[] = placesFor(ROOM)
  /** The items whose slot is taken by a long-lived item. */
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

  /** Adds an item, or replaces the item with the same id. */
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

  /** Removes an item, and returns whether it existed. */
  delete(id: number): boolean {
    const place = id & (this.#places.length - 1)
    if (this.#places[place]?.id === id) this.#places[place] = undefined
    else if (this.#others.size === 0 || !this.#others.delete(id)) return false
    this.#size--
    if (this.#size === 0 && this.#places.length > MUCH_ROOM) this.#places = placesFor(ROOM)
    return true
  }

  /** Returns a snapshot of all items. */
  items(): Item[] {
    if (this.#size === 0) return []
    const items = this.#places.filter((each) => each !== undefined)
    return this.#others.size > 0 ? [...items, ...this.#others.values()] : items
  }

  /** Returns {@link items}, sorted by id. */
  inOrder(): Item[] {
    return this.items().sort((one, other) => one.id - other.id)
  }
}

function placesFor(count: number): undefined[] {
  return new Array<undefined>(count).fill(undefined)
}
