/** A cache whose entries expire. When it is full, it evicts the oldest entry. */
export class ExpiringCache<Value> {
  readonly #maxSize: number
  readonly #ttlMs: number
  /** Ordered from oldest to newest. */
  readonly #values = new Map<string, { value: Value; until: number }>()

  constructor({ maxSize, ttlMs }: { maxSize: number; ttlMs: number }) {
    this.#maxSize = maxSize
    this.#ttlMs = ttlMs
  }

  get size(): number {
    return this.#values.size
  }

  get(name: string): Value | undefined {
    const entry = this.#values.get(name)
    return entry && entry.until > performance.now() ? entry.value : undefined
  }

  set(name: string, value: Value): void {
    const now = performance.now()
    this.#values.delete(name)
    this.#values.set(name, { value, until: now + this.#ttlMs })
    for (const [oldest, { until }] of this.#values) {
      if (until > now && this.#values.size <= this.#maxSize) return
      this.#values.delete(oldest)
    }
  }

  delete(name: string): void {
    this.#values.delete(name)
  }
}
