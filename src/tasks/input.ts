import { AsyncLocalStorage } from 'node:async_hooks'
import { types } from 'node:util'
import { copyIfCollection } from '../../packages/shared/src/collection-copy.ts'
import { invalidType, invalidValue } from '../common/errors.ts'
import { checkAwaited } from '../common/options.ts'

/** What takes the items of an {@link Input}. */
export interface ItemSink {
  readonly wantsItem: boolean
  add(item: unknown): void
  /** Called when the input has ended or failed. */
  onInputEnd(): void
}

/** The items of a `map`. They are read only on demand, and in the async context of that call. */
export class Input {
  /** What the iterable has thrown. */
  failure: { readonly error: unknown } | null = null
  hasEnded = false
  readonly #iterator: Iterator<unknown> | AsyncIterator<unknown>
  readonly #isAsync: boolean
  readonly #runInContext = AsyncLocalStorage.snapshot()
  #isReading = false

  /** Gets the iterator at once, because `readline` and others drop what they emit before that. */
  constructor(items: Iterable<unknown> | AsyncIterable<unknown>) {
    checkAwaited('items', items)
    if (types.isUint8Array(items)) throw invalidValue('items', 'is one value of bytes. Put it into an array')
    if (
      typeof items !== 'object' ||
      items === null ||
      !(Symbol.asyncIterator in items || Symbol.iterator in items)
    )
      throw invalidType('items', 'an iterable or async iterable object', items)

    this.#isAsync = Symbol.asyncIterator in items
    this.#iterator =
      Symbol.asyncIterator in items
        ? items[Symbol.asyncIterator]()
        : copyIfCollection(items)[Symbol.iterator]()
  }

  /** Passes items to the sink for as long as it wants them. */
  feed(sink: ItemSink): void {
    if (!this.#isReading && !this.hasEnded && sink.wantsItem) void this.#runInContext(() => this.#read(sink))
  }

  async #read(sink: ItemSink): Promise<void> {
    this.#isReading = true
    try {
      while (!this.hasEnded && sink.wantsItem) {
        const next = this.#iterator.next()
        const { done, value } = this.#isAsync ? await next : (next as IteratorResult<unknown>)
        if (done) this.hasEnded = true
        else if (!this.hasEnded) sink.add(value)
      }
    } catch (error) {
      this.failure = { error }
      this.hasEnded = true
    }
    this.#isReading = false
    if (this.hasEnded) sink.onInputEnd()
  }

  /**
   * Lets the iterable clean up. It does not wait, because a generator that waits for its next item delays `return`.
   * The microtask is for a generator that has itself caused the close, and is still running.
   */
  close(): void {
    if (this.hasEnded) return
    this.hasEnded = true
    const finish = (): unknown => this.#iterator.return?.()
    // The call already has its outcome, so nothing is left to report a failure to
    this.#runInContext(() => Promise.resolve().then(finish)).catch(() => undefined)
  }
}
