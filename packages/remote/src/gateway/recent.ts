/** A cache whose entries expire. When it is full, it evicts the oldest entry. */
export class Recent<Value> {
  readonly #most: number
  readonly #time: number
  /** Ordered from oldest to newest. */
  readonly #values = new Map<string, { value: Value; until: number }>()

  constructor({ most, time }: { most: number; time: number }) {
    this.#most = most
    this.#time = time
  }

  get size(): number {
    return this.#values.size
  }

  get(name: string): Value | undefined {
    const known = this.#values.get(name)
    return known && known.until > performance.now() ? known.value : undefined
  }

  set(name: string, value: Value): void {
    const now = performance.now()
    this.#values.delete(name)
    this.#values.set(name, { value, until: now + this.#time })
    for (const [oldest, { until }] of this.#values) {
      if (until > now && this.#values.size <= this.#most) return
      this.#values.delete(oldest)
    }
  }

  delete(name: string): void {
    this.#values.delete(name)
  }
}
