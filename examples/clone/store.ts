import type { Change } from './message.ts'

/** A server's keys and values, with their expiry timers. */
export class Store {
  /** The latest change of each key. */
  readonly changes = new Map<string, Change>()
  /** The sequence number of the latest change. */
  sequence = 0
  readonly #expiries = new Map<string, NodeJS.Timeout>()
  readonly #onExpiry: (change: Change) => void

  /** `onExpiry` is called with the change that removes a key. */
  constructor(onExpiry: (change: Change) => void) {
    this.#onExpiry = onExpiry
  }

  apply(change: Change): void {
    const { key, value, ttl } = change
    clearTimeout(this.#expiries.get(key))
    this.#expiries.delete(key)
    if (value === '') this.changes.delete(key)
    else this.changes.set(key, change)
    if (value === '' || ttl === 0) return
    const expire = () => this.#onExpiry({ ...change, value: '', ttl: 0 })
    this.#expiries.set(key, setTimeout(expire, 1000 * ttl))
  }

  /** Cancels all expiry timers. */
  close(): void {
    for (const each of this.#expiries.values()) clearTimeout(each)
  }
}
