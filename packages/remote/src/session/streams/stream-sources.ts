import { Readable } from 'node:stream'
import type { AnyIterator } from './outflow.ts'

/**
 * A stream of Node's, a file for instance. It works before it is read, so its error must wait for the reader, and it is ended also when
 * nobody has begun to read it.
 */
class ReadableIterator implements AsyncIterator<unknown> {
  readonly #stream: Readable
  readonly #iterator: AsyncIterator<unknown>

  constructor(stream: Readable) {
    this.#stream = stream.on('error', () => undefined)
    this.#iterator = stream[Symbol.asyncIterator]()
  }

  next(): Promise<IteratorResult<unknown>> {
    return this.#iterator.next()
  }

  return(): Promise<IteratorResult<unknown>> {
    this.#stream.destroy()
    return Promise.resolve({ value: undefined, done: true })
  }
}

/** Whether a value is read as a stream: what has an asynchronous iterator, and generators. */
export function isStream(value: object): boolean {
  if (Symbol.asyncIterator in value) return true
  return Symbol.iterator in value && typeof (value as { next?: unknown }).next === 'function'
}

/** The iterator of a value that {@link isStream}; null for others. */
export function iteratorOf(value: object): AnyIterator | null {
  if (!isStream(value)) return null
  if (value instanceof Readable) return new ReadableIterator(value)
  if (Symbol.asyncIterator in value) return (value as AsyncIterable<unknown>)[Symbol.asyncIterator]()
  return value as Iterator<unknown>
}
