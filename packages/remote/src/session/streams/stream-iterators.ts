import { Readable } from 'node:stream'
import type { AnyIterator } from './outflow.ts'

/** Marks a stream whose items are produced by a peer. */
export const REMOTE_STREAM: unique symbol = Symbol('remoteStream')

/**
 * Iterates a Node.js `Readable`, such as a file stream. Unlike a generator, a `Readable` can fail or hold
 * resources before its first read. So an early error is kept for the reader instead of being an uncaught
 * exception, and `return` destroys the stream even if it was never read.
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

/**
 * Whether a value is sent as a stream. That applies to async iterables and to iterators, such as generators.
 */
export function isStream(value: object): boolean {
  if (isAsyncStream(value)) return true
  return Symbol.iterator in value && typeof (value as { next?: unknown }).next === 'function'
}

/** Whether a value is an async iterable. A Buffer that a method has received is one too, but is sent as bytes. */
export function isAsyncStream(value: object): boolean {
  return Symbol.asyncIterator in value && !ArrayBuffer.isView(value)
}

/** Returns the iterator of a value that {@link isStream}, or null for other values. */
export function getStreamIterator(value: object): AnyIterator | null {
  if (!isStream(value)) return null
  if (value instanceof Readable) return new ReadableIterator(value)
  if (Symbol.asyncIterator in value) return (value as AsyncIterable<unknown>)[Symbol.asyncIterator]()
  return value as Iterator<unknown>
}
