/** Iterates a stream that has not arrived yet. */
export class PendingStreamIterator implements AsyncIterator<unknown> {
  readonly #reply: Promise<unknown>
  #iterator: AsyncIterator<unknown> | null = null
  #hasLeft = false

  constructor(reply: Promise<unknown>) {
    this.#reply = reply
  }

  next(): Promise<IteratorResult<unknown>> {
    return this.#iterator?.next() ?? this.#readFirst()
  }

  async #readFirst(): Promise<IteratorResult<unknown>> {
    const iterator = await this.#open()
    return this.#hasLeft ? { value: undefined, done: true } : iterator.next()
  }

  async #open(): Promise<AsyncIterator<unknown>> {
    const value = await this.#reply
    this.#iterator ??= getResultIterator(value)
    return this.#iterator
  }

  async return(): Promise<IteratorResult<unknown>> {
    this.#hasLeft = true
    const iterator = this.#iterator ?? (await this.#open().catch(() => null))
    await iterator?.return?.()
    return { value: undefined, done: true }
  }
}

/**
 * Returns an async iterator over a call's result. Accepts arrays, sets and maps as well as streams,
 * because a method with the return type `Iterable` may return any of them.
 */
function getResultIterator(value: unknown): AsyncIterator<unknown> {
  if (typeof value === 'object' && value !== null) {
    if (Symbol.asyncIterator in value) return (value as AsyncIterable<unknown>)[Symbol.asyncIterator]()
    if (Array.isArray(value) || value instanceof Set || value instanceof Map) return toAsyncIterator(value)
  }
  throw new TypeError('The result is not a stream')
}

async function* toAsyncIterator(values: Iterable<unknown>): AsyncGenerator<unknown> {
  yield* values
}
