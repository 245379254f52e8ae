import { abortedBy, onAbort } from '../../common/abort-signals.ts'
import { BadRequest, ConnectionLost, type RemoteError } from '../../common/errors.ts'
import { asCalled, thrownFromJson } from '../../protocol/error-codec.ts'
import type { Header } from '../../protocol/messages.ts'
import { type Annotations, annotationsIn } from '../reply-annotations.ts'
import { type StreamPort, WIDEST, WINDOW, WINDOW_BYTES } from './stream-port.ts'

/** Whoever gets so many at once, and has waited for them, reads faster than items come. */
const MANY = 64

/** The items of one message. */
interface Received {
  readonly values: unknown[]
  next: number
  readonly bytes: number
  /** Those of the first item. */
  readonly annotations: Annotations | undefined
}

interface Waiting {
  resolve: (result: IteratorResult<unknown> | Promise<never>) => void
}

/** What keeps a stream that is read: until the first item is asked for nobody does, so it can be collected. */
export interface ReaderState {
  begun(inflow: Inflow): void
  over(inflow: Inflow): void
}

/**
 * The end of a stream that reads; leaving a `for await` over it ends the stream at the peer. Items have numbers, and END says how many there were, so
 * none is lost unnoticed. If an item cannot be read, the reader that waits for it gets the items before it, then the error.
 */
export class Inflow implements AsyncIterableIterator<unknown> {
  /** Receives the annotations of an item just before the reader gets it. It must be set before the first read. */
  annotated: ((annotations: Annotations) => void) | undefined
  readonly #id: number
  readonly #port: StreamPort
  readonly #state: ReaderState
  readonly #waiting: Waiting[] = []
  #batches: Received[] = []
  /** So many items may be made before they are asked for. */
  #ahead = WINDOW
  #isLimited = false
  #received = 0
  #consumed = 0
  #granted = 0
  #bytes = 0
  #end: Error | 'done' | null = null
  /** What the iterator has returned: the first who learns of the end gets it. */
  #result: unknown
  #lastAnnotations: Annotations | undefined
  #signal: AbortSignal | undefined
  /** Stops listening to it. */
  #unheed: (() => void) | undefined
  /** Whether what was lost with a connection was asked for, and has not come yet. */
  #isRepeated = false

  constructor(id: number, port: StreamPort, state: ReaderState) {
    this.#id = id
    this.#port = port
    this.#state = state
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  /**
   * Has no more items made than so many before they are asked for; before it is read.
   *
   * @throws RangeError for what is no number of items.
   */
  limit(ahead: number): void {
    if (!Number.isInteger(ahead) || ahead < 0)
      throw new RangeError(`ahead must be a number of items, not ${ahead}`)
    this.#ahead = Math.min(ahead, WINDOW)
    this.#isLimited = true
  }

  /** Ends it at both ends when the signal comes while it is read; nobody else keeps it for that. */
  heed(signal: AbortSignal): void {
    this.#signal = signal
  }

  next(): Promise<IteratorResult<unknown>> {
    const batch = this.#batches[0]
    if (batch) return Promise.resolve(this.#takeItem(batch))
    if (this.#end === 'done') return Promise.resolve(this.#takeEnd())
    if (this.#end) {
      const error = this.#end
      this.#end = 'done'
      return asCalled(error)
    }
    const result = new Promise<IteratorResult<unknown>>((resolve) => this.#waiting.push({ resolve }))
    if (this.#granted === 0) this.#begin()
    if (this.#granted < this.#consumed + this.#waiting.length) this.#grant(false)
    return result
  }

  #takeItem(batch: Received): IteratorResult<unknown> | Promise<never> {
    const annotations = batch.next === 0 ? batch.annotations : undefined
    const result = { value: this.#take(batch), done: false }
    return annotations ? this.#annotate(result, annotations) : result
  }

  #takeEnd(): IteratorResult<unknown> | Promise<never> {
    const [result, annotations] = [{ value: this.#result, done: true }, this.#lastAnnotations]
    this.#result = undefined
    this.#lastAnnotations = undefined
    return annotations ? this.#annotate(result, annotations) : result
  }

  /** If `annotated` throws, the read fails with that error and the stream ends. */
  #annotate(
    result: IteratorResult<unknown>,
    annotations: Annotations,
  ): IteratorResult<unknown> | Promise<never> {
    try {
      this.annotated?.(annotations)
      return result
    } catch (error) {
      void this.return()
      return Promise.reject(error as Error)
    }
  }

  #begin(): void {
    this.#state.begun(this)
    const signal = this.#signal
    if (!signal) return
    const abort = (): void => {
      this.#batches = []
      this.leave(abortedBy(signal.reason))
    }
    if (signal.aborted) abort()
    else this.#unheed = onAbort(signal, abort)
  }

  #take(batch: Received): unknown {
    const value = batch.values[batch.next++]
    this.#consumed++
    if (batch.next === batch.values.length) {
      this.#bytes += batch.bytes
      this.#batches.shift()
    }
    if (this.#granted - this.#consumed < this.#ahead / 2 || this.#bytes > WINDOW_BYTES / 4) this.#grant(false)
    return value
  }

  #grant(resume: boolean): void {
    if (this.#end) return
    const isFirst = this.#granted === 0
    this.#granted = this.#consumed + Math.max(this.#waiting.length, this.#ahead)
    this.#bytes = 0
    const credit = this.#granted - this.#received
    const header = { id: this.#id, from: this.#received, credit }
    const wishes = { ...(isFirst && { result: true }), ...(this.annotated && { annotations: true }) }
    this.#port.emit('NEXT', { ...header, ...(resume && { resume }), ...wishes })
  }

  /**
   * Items have come; those that are here already, after a reconnection, are passed over.
   *
   * @throws What `decode` throws; the items before that one are there.
   */
  items(header: Header, values: unknown[], decode: (json: unknown) => unknown): void {
    const { seq, bytes } = header
    if (this.#end || this.#isEarly(seq)) return
    const fresh = values.slice(this.#received - Number(seq))
    this.#received += fresh.length
    if (this.#received > this.#granted) throw new BadRequest('More items arrived than were requested')
    const annotations = fresh.length === values.length ? annotationsIn(header, decode) : undefined
    const undecoded = decodeAll(fresh, decode)
    // Both ends count the same, or else each would wait for the other
    if (fresh.length > 0) this.#deliver({ values: fresh, next: 0, bytes: Number(bytes) || 0, annotations })
    if (undecoded) throw undecoded.error
  }

  /** Whether something before it is missing. After a reconnection it comes again, in its turn. */
  #isEarly(seq: unknown): boolean {
    if (Number(seq) <= this.#received) this.#isRepeated = false
    else if (!this.#isRepeated) throw new BadRequest('Items of the stream are missing')
    return this.#isRepeated
  }

  #deliver(batch: Received): void {
    const { length } = batch.values
    if (this.#waiting.length > 0 && length >= MANY && !this.#isLimited)
      this.#ahead = Math.min(2 * this.#ahead, WIDEST)
    this.#batches.push(batch)
    while (this.#waiting.length > 0 && batch.next < length)
      this.#waiting.shift()?.resolve(this.#takeItem(batch))
  }

  /**
   * The other side has no more items.
   *
   * @throws What `decode` throws.
   */
  ended(header: Header, decode: (data: unknown) => unknown): void {
    // Who does not know the stream any more does not know how many items it had
    if (header.seq !== undefined && this.#isEarly(header.seq)) return
    const isFailure = typeof header.code === 'number'
    if (!isFailure && header.result !== undefined) this.#result = decode(header.result)
    if (!isFailure) this.#lastAnnotations = annotationsIn(header, decode)
    this.leave(isFailure ? thrownFromJson(header, decode) : null)
  }

  /** Ends it at both ends; `error` is what its reader gets after the items that are here. */
  leave(error: Error | null): void {
    if (this.#end) return
    this.#settle(error)
    this.#port.emit('CANCEL', { stream: this.#id })
  }

  /** The connection will not come back. */
  fail(error: RemoteError = new ConnectionLost('The connection was lost')): void {
    this.#settle(error)
  }

  /** There is a connection again: asks for what is missing. */
  resume(): void {
    if (this.#granted === 0) return
    this.#isRepeated = true
    this.#grant(true)
  }

  #settle(error: Error | null): void {
    if (this.#end) return
    this.#unheed?.()
    const [first, ...others] = this.#waiting.splice(0)
    this.#end = error !== null && !first ? error : 'done'
    if (error) first?.resolve(asCalled(error))
    else first?.resolve(this.#takeEnd())
    for (const each of others) each.resolve({ value: undefined, done: true })
    this.#state.over(this)
  }

  return(): Promise<IteratorResult<unknown>> {
    this.#batches = []
    this.#result = undefined
    this.#lastAnnotations = undefined
    this.leave(null)
    return Promise.resolve({ value: undefined, done: true })
  }
}

/** Makes values of their JSON, in its place. Ends with the first that cannot be made, and answers why. */
function decodeAll(values: unknown[], decode: (json: unknown) => unknown): { error: unknown } | null {
  for (let index = 0; index < values.length; index++) {
    const each = values[index]
    if (typeof each !== 'object' || each === null) continue
    try {
      values[index] = decode(each)
    } catch (error) {
      values.length = index
      return { error }
    }
  }
  return null
}
