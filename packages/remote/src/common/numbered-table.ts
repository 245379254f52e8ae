/** An item with a numeric id. */
export interface NumberedItem {
  readonly id: number
}

/** The initial number of slots; a power of two. */
const INITIAL_SLOTS = 4
/** A table with more slots than this shrinks when it becomes empty. */
const MAX_IDLE_SLOTS = 4096

/**
 * A map for short-lived items whose ids mostly count up, such as calls. It replaces `Map`, with which garbage
 * collection would take a third of the time of a call. When V8 rehashes a `Map`, the old hash table keeps a
 * reference to the new one, which keeps removed entries alive until a full garbage collection.
 */
export class NumberedTable<Item extends NumberedItem> {
  /** An item's slot is given by the low bits of its id. */
  #slots: (Item | undefined)[] = createSlots(INITIAL_SLOTS)
  /** The items whose slot was already occupied by another item. */
  readonly #overflow = new Map<number, Item>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get(id: number): Item | undefined {
    const item = this.#slots[id & (this.#slots.length - 1)]
    if (item?.id === id) return item
    return this.#overflow.size > 0 ? this.#overflow.get(id) : undefined
  }

  /** Adds an item, or replaces the item with the same id. */
  set(item: Item): void {
    this.delete(item.id)
    this.#size++
    if (this.#size * 2 > this.#slots.length) this.#grow()
    this.#put(item)
  }

  #put(item: Item): void {
    const slot = item.id & (this.#slots.length - 1)
    if (this.#slots[slot] === undefined) this.#slots[slot] = item
    else this.#overflow.set(item.id, item)
  }

  #grow(): void {
    const items = this.items()
    this.#slots = createSlots(this.#slots.length * 2)
    this.#overflow.clear()
    for (const each of items) this.#put(each)
  }

  /** Removes an item, and returns whether it existed. */
  delete(id: number): boolean {
    const slot = id & (this.#slots.length - 1)
    if (this.#slots[slot]?.id === id) this.#slots[slot] = undefined
    else if (this.#overflow.size === 0 || !this.#overflow.delete(id)) return false
    this.#size--
    if (this.#size === 0 && this.#slots.length > MAX_IDLE_SLOTS) this.#slots = createSlots(INITIAL_SLOTS)
    return true
  }

  /** Returns a snapshot of all items. */
  items(): Item[] {
    if (this.#size === 0) return []
    const items = this.#slots.filter((each) => each !== undefined)
    return this.#overflow.size > 0 ? [...items, ...this.#overflow.values()] : items
  }

  /** Returns {@link items}, sorted by id. */
  sortedItems(): Item[] {
    return this.items().sort((one, other) => one.id - other.id)
  }
}

function createSlots(count: number): undefined[] {
  return new Array<undefined>(count).fill(undefined)
}
