import { Gone } from '../../common/errors.ts'
import type { AnyIterator } from './outflow.ts'
import { getStreamIterator } from './stream-sources.ts'

/** The uploads of failed calls, by their source streams. */
const offeredUploads = new WeakMap<object, Upload>()

/**
 * A stream that is an argument of a call. A daemon that refuses the call cancels the stream, but the call may
 * be retried elsewhere. So an unread stream stays open until the call's last attempt has ended, and each
 * attempt takes over its iterator.
 */
export class Upload implements AnyIterator {
  /** Whether an item was requested. Then the stream cannot be sent again. */
  isRead = false
  readonly #source: object
  /** Null after a later attempt has taken it over. */
  #iterator: AnyIterator | null
  #held: Promise<void> | null = null
  #release: (() => void) | undefined

  private constructor(source: object, iterator: AnyIterator) {
    this.#source = source
    this.#iterator = iterator
  }

  /** Returns null if the value is not a stream. */
  static of(source: object): Upload | null {
    const earlier = offeredUploads.get(source)
    const iterator = (earlier ? earlier.#handOver() : null) ?? getStreamIterator(source)
    return iterator && new Upload(source, iterator)
  }

  #handOver(): AnyIterator | null {
    offeredUploads.delete(this.#source)
    if (this.isRead) return null
    const iterator = this.#iterator
    this.#iterator = null
    return iterator
  }

  /** Keeps the stream open until {@link release}, unless it is read. */
  hold(): void {
    this.#held = new Promise((resolve) => {
      this.#release = resolve
    })
  }

  /** Offers the stream to the next attempt of its failed call. */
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
