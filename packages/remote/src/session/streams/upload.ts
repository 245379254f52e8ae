import { Gone } from '../../common/errors.ts'
import type { AnyIterator } from './outflow.ts'
import { getStreamIterator } from './stream-sources.ts'

/**
 * Maps a stream that the program passed to a failed call to its {@link Upload}. A retry of the call looks the
 * stream up here, and takes over the existing iterator.
 */
const offeredUploads = new WeakMap<object, Upload>()

/**
 * Wraps a stream that is passed as an argument of a call, so that the call can be retried.
 *
 * A daemon that refuses a call also cancels the streams in its arguments. If the stream is still unread, this
 * wrapper delays closing it until the call's last attempt has ended. Each retry creates a new wrapper, which
 * takes over the iterator from the previous one.
 */
export class Upload implements AnyIterator {
  /** Whether the peer has requested an item. Once it has, a retry cannot send the stream again. */
  isRead = false
  readonly #source: object
  /** The stream's iterator. Null after a retry of the call has taken it over. */
  #iterator: AnyIterator | null
  #held: Promise<void> | null = null
  #release: (() => void) | undefined

  private constructor(source: object, iterator: AnyIterator) {
    this.#source = source
    this.#iterator = iterator
  }

  /**
   * Wraps a stream, or returns null if the value is not a stream. If a failed call has offered the stream,
   * its iterator is reused.
   */
  static of(source: object): Upload | null {
    const previousUpload = offeredUploads.get(source)
    const iterator = (previousUpload ? previousUpload.#handOver() : null) ?? getStreamIterator(source)
    return iterator && new Upload(source, iterator)
  }

  #handOver(): AnyIterator | null {
    offeredUploads.delete(this.#source)
    if (this.isRead) return null
    const iterator = this.#iterator
    this.#iterator = null
    return iterator
  }

  /**
   * Delays closing the stream until {@link release} is called. A stream that has been read is closed without
   * delay.
   */
  hold(): void {
    this.#held = new Promise((resolve) => {
      this.#release = resolve
    })
  }

  /** Makes the stream's iterator available to a retry, after the call has failed. */
  offer(): void {
    offeredUploads.set(this.#source, this)
  }

  /** Lets the stream close, because the last attempt of its call has ended. */
  release(): void {
    if (offeredUploads.get(this.#source) === this) offeredUploads.delete(this.#source)
    this.#release?.()
  }

  next(): ReturnType<AnyIterator['next']> {
    if (!this.#iterator) throw new Gone('The stream was sent to another service')
    this.isRead = true
    return this.#iterator.next()
  }

  async return(): Promise<void> {
    if (this.#held && !this.isRead) await this.#held
    await this.#iterator?.return?.()
  }
}
