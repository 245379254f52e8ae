import { Duplex, Readable, Transform } from 'node:stream'
import { ReadableStream } from 'node:stream/web'
import { types } from 'node:util'
import { Gone } from '../../common/errors.ts'
import { warnOfPartialUpload } from '../../protocol/delivery-warning.ts'
import { Inflow } from './inflow.ts'
import type { AnyIterator } from './outflow.ts'
import { getStreamIterator } from './stream-iterators.ts'

/** The latest state of each stream, by the stream and by its iterator. */
const sources = new WeakMap<object, StreamSource>()

const ignore = (): void => undefined

const createUsedError = (): TypeError =>
  new TypeError('The stream cannot be sent, because an earlier call has read or closed it. Create a new one')

/** Whether all iterators of a stream take their items from the same place. A promise is a call's reply. */
function sharesItems(stream: object): boolean {
  return stream instanceof Readable || stream instanceof ReadableStream || stream instanceof Promise
}

/** Whether a stream is known to have no more items once it has ended. A program's own class may have some. */
function isSingleUse(stream: object): boolean {
  if (stream instanceof Readable || stream instanceof ReadableStream) return true
  return types.isGeneratorObject(stream) || stream instanceof Inflow || !(Symbol.asyncIterator in stream)
}

const hasFailed = (stream: object): boolean => stream instanceof Inflow && stream.hasFailed

/** Whether the program has finished reading a stream, which had items. */
function isExhausted(stream: object): boolean {
  if (stream instanceof Inflow) return stream.isFinished && stream.receivedCount > 0
  return stream instanceof Readable && stream.readableEnded && stream.readableDidRead
}

/**
 * A stream of the program that is to be sent. Calls *hold* it while they may still send it, and outflows are
 * *attached* while they send it. It is closed when its last outflow has left. If it is still unread, that
 * waits for the last hold, so that a retry can send it.
 */
export class StreamSource implements AnyIterator {
  /** Whether an item was requested. From then on, a retry cannot send the stream. */
  isRead = false
  readonly #stream: object
  #iterator: AnyIterator | null
  /** How the stream ended when it was last sent, until the first read shows whether it has new items. */
  #earlierEnd: 'complete' | 'cut' | undefined
  #end: 'complete' | 'cut' | undefined
  #holdCount = 0
  #outflowCount = 0
  /** Whether several calls have sent the stream at the same time, and must all fail if it throws. */
  #isShared = false

  private constructor(stream: object, iterator: AnyIterator | null, earlier: StreamSource | undefined) {
    this.#stream = stream
    this.#iterator = iterator
    this.#earlierEnd = earlier ? earlier.#end : undefined
    // A `Readable` can fail before its first read. Its iterator reports that error later
    if (stream instanceof Readable && !earlier) stream.on('error', ignore)
  }

  /** Returns the source for a stream. An iterable that begins anew each time gets a new one for each use. */
  static of(stream: object): StreamSource {
    const last = sources.get(stream)
    if (last && !last.#end && !last.isRead && last.#outflowCount === 0) return last
    // Do not iterate a web stream yet. That would lock it, and a hook may still want to read it
    const iterator = sharesItems(stream) ? null : getStreamIterator(stream)
    const earlier = sources.get(iterator ?? stream)
    if (earlier && !earlier.#end) return earlier
    const source = new StreamSource(stream, iterator, earlier)
    sources.set(stream, source).set(iterator ?? stream, source)
    return source
  }

  /** Whether a stream can own resources before its iterator is requested. */
  static needsClosing(stream: object): boolean {
    return sharesItems(stream) || 'next' in stream
  }

  hold(): void {
    this.#holdCount++
  }

  /** Undoes {@link hold}, and closes the stream if nothing else uses it. */
  release(): void {
    this.#holdCount--
    if (this.#holdCount === 0 && this.#outflowCount === 0 && !this.#hasOtherUser) void this.#close()
  }

  /** Undoes {@link hold}, but leaves the stream open for the program. */
  disown(): void {
    this.#holdCount--
  }

  /** Whether the program uses the stream itself. `pipe` and `socket.end`, for example, return such streams. */
  get #hasOtherUser(): boolean {
    const stream = this.#stream
    if (this.#iterator) return false
    // What is written to a `Transform` is only for its reader
    if (stream instanceof Duplex && !(stream instanceof Transform) && stream.writableLength > 0) return true
    return stream instanceof Readable
      ? stream.readableFlowing !== null
      : stream instanceof ReadableStream && stream.locked
  }

  /**
   * Adds an outflow, which later calls {@link return}. The result of a method may be a stream that other
   * callers have read to its end, such as a queue of jobs. An argument may not.
   *
   * @throws TypeError for an argument that was used before.
   */
  attach(role: 'argument' | 'result'): void {
    if (role === 'result' && this.#earlierEnd === 'complete') this.#earlierEnd = undefined
    const stream = this.#stream
    if (role === 'argument') this.#checkUnused()
    this.#isShared ||= this.#outflowCount > 0 && (role === 'argument' || isSingleUse(stream))
    this.#iterator ??= getStreamIterator(stream)
    this.#outflowCount++
  }

  /** Two cases only warn, because a program may share work among calls, or send the empty rest of a stream. */
  #checkUnused(): void {
    const stream = this.#stream
    if (this.#earlierEnd && isSingleUse(stream)) throw createUsedError()
    if (!hasFailed(stream) && isExhausted(stream))
      warnOfPartialUpload('has already been read or closed, so it arrives empty')
    if (this.#outflowCount > 0)
      warnOfPartialUpload('is being sent by another call, so each gets only a part of the items')
  }

  next(): ReturnType<AnyIterator['next']> {
    this.isRead = true
    const next = (this.#iterator as AnyIterator).next()
    return this.#earlierEnd ? this.#checkNotEmpty(next) : next
  }

  /** An iterator throws for only one of its readers. The others must not see a normal end. */
  checkNotCut(): void {
    if (hasFailed(this.#stream) || (this.#isShared && this.#end === 'cut'))
      throw new Gone('The stream has failed for another reader')
  }

  async #checkNotEmpty(next: ReturnType<AnyIterator['next']>): Promise<IteratorResult<unknown>> {
    const result = await next
    if (result.done) throw createUsedError()
    this.#earlierEnd = undefined
    return result
  }

  markEnded(end: 'complete' | 'cut'): void {
    this.#end ??= end
  }

  /** Removes an outflow. Resolves when the stream has closed, or at once if it stays open. */
  async return(): Promise<void> {
    this.#outflowCount--
    if (this.#outflowCount === 0 && (this.isRead || this.#holdCount === 0)) await this.#close()
  }

  async #close(): Promise<void> {
    if (this.#end) return
    try {
      const iterator = this.#iterator ?? getStreamIterator(this.#stream)
      // An unread iterator without `return`, such as that of an array, still has all its items
      if (!this.isRead && !iterator?.return) return
      this.#end = 'cut'
      // A method may still try to read a stream that it has forwarded. After `return`, it would look complete
      if (iterator instanceof Inflow) iterator.abort(new Gone('The stream was forwarded, and has ended'))
      else await iterator?.return?.()
    } catch {
      // There is no reader to report the error to
    }
  }
}
