import type { Callable } from '../binding/declaration.ts'
import type { Pointer } from '../types.ts'

interface Entry {
  readonly callback: Callable
  /** The number of nodes in the container that may still call the callback. */
  count: number
}

/**
 * The JavaScript functions that free single items of a container. They are indexed by item, because C passes
 * only the item when it calls one. They are also indexed by key, because a table can hold the same item under
 * several keys.
 */
export class FreeFunctions {
  readonly #entries = new Map<Pointer | null, Map<string | null, Entry>>()

  /** The number of distinct items. */
  get size(): number {
    return this.#entries.size
  }

  /** Drops the functions of all items that are not in `items`. */
  retain(items: ReadonlySet<Pointer | null>): void {
    for (const item of this.#entries.keys()) if (!items.has(item)) this.#entries.delete(item)
  }

  /** Records a function. It replaces any earlier function for the same item and string key. */
  set(item: Pointer | null, key: unknown, callback: Callable): void {
    const byKey = this.#entries.getOrInsertComputed(item, () => new Map())
    const name = toName(key)
    const others = name === null ? (byKey.get(name)?.count ?? 0) : 0
    byKey.set(name, { callback, count: others + 1 })
  }

  /** Removes and returns the function for an item that is being freed, preferably the one for `key`. */
  take(item: Pointer | null, key: unknown): Callable | undefined {
    const byKey = this.#entries.get(item)
    if (!byKey) return undefined
    const name = byKey.has(toName(key)) ? toName(key) : (byKey.keys().next().value ?? null)
    const entry = byKey.get(name) as Entry
    if (--entry.count === 0) byKey.delete(name)
    if (byKey.size === 0) this.#entries.delete(item)
    return entry.callback
  }
}

function toName(key: unknown): string | null {
  return typeof key === 'string' ? key : null
}
