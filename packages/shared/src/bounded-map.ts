/** A map with a maximum size. When it is full, a new key evicts the entry that was set longest ago. */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #maxSize: number

  constructor(maxSize: number) {
    super()
    this.#maxSize = maxSize
  }

  /** Makes the entry the newest, even if its key exists. A running iteration therefore visits it again. */
  override set(key: Key, value: Value): this {
    super.delete(key)
    super.set(key, value)
    if (this.size > this.#maxSize) super.delete(this.keys().next().value as Key)
    return this
  }

  // The built-in forms of these two do not call `set`, and would exceed the maximum
  override getOrInsert(key: Key, value: Value): Value {
    return this.getOrInsertComputed(key, () => value)
  }

  override getOrInsertComputed(key: Key, compute: (key: Key) => Value): Value {
    if (!this.has(key)) this.set(key, compute(key))
    return this.get(key) as Value
  }
}
