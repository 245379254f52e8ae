import { abortedBy, onAbort } from '../common/abort-signals.ts'
import type { Activity } from '../common/closers.ts'
import { BadRequest, ConnectionLost, type RemoteError } from '../common/errors.ts'
import type { Encoder } from '../protocol/encoder.ts'
import { asCalled, thrownFromJson } from '../protocol/error-codec.ts'
import { type Frame, type Header, pack } from '../protocol/messages.ts'
import { Items } from './stream-items.ts'

/** So many items may be on their way before the reader has asked for more: at first, and when it has waited for many at once. */
const [WINDOW, WIDEST] = [256, 1024]
/** And so many bytes. */
const WINDOW_BYTES = 1024 * 1024
/** Whoever gets so many at once, and has waited for them, reads faster than items come. */
const MANY = 64

/** What a stream needs of its connection. Nothing is sent while there is none. */
export interface StreamPort {
  emit(command: 'NEXT' | 'CANCEL', header: Header): void
  /** Sends items, or an end, which may be sent again. */
  sendOn(frames: Frame[]): void
  /** For the items of one message. */
  encoder(): Encoder
  /** The message that ends a stream which has failed. */
  packFailure(header: Header, error: unknown): Frame[]
}

/** An iterator of either kind. */
export type AnyIterator = Iterator<unknown> | AsyncIterator<unknown>

/** What is told of a stream that is sent. */
export interface OutflowEvents {
  /** That of the call which has answered it. */
  readonly correlationId: string
  /** It has ended with an error, which its reader gets. */
  failed(error: unknown): void
  /** Its reader has left. */
  over(): void
  /** The iterator has ended after that. */
  closed(): void
}

/** Items that were sent, and may have to be sent again. */
interface Kept {
  /** The number of the item that comes after them. */
  readonly next: number
  readonly bytes: number
  readonly frames: Frame[]
}

/**
 * The end of a stream that has the items: sends as many as the reader has asked for, several in one message. Items are encoded, and their bytes
 * copied, when they are yielded, because generators yield the same object or buffer again and again. A lost message is sent again as it was.
 */
export class Outflow {
  readonly id: number
  readonly #iterator: AnyIterator
  readonly #port: StreamPort
  readonly #events: OutflowEvents
  #kept: Kept[] = []
  #keptBytes = 0
  /** What was not sent yet. */
  #items: Items | null = null
  /** The number of the next item that the iterator gives. */
  #seq = 0
  #limit = 0
  #pumping = false
  #flushing = false
  /** Whether the iterator has ended by itself. */
  #exhausted = false
  #end: Frame[] | null = null
  /** Whether the reader takes what the iterator returns; others do not know that, and would keep what it has by reference. */
  #isResultWanted = false
  #cancelled = false
  readonly #leaving: (() => void)[] = []

  constructor(id: number, iterator: AnyIterator, port: StreamPort, events: OutflowEvents) {
    this.id = id
    this.#iterator = iterator
    this.#port = port
    this.#events = events
  }

  /** As part of what it runs, and until when: until its reader has left. */
  get activity(): Activity {
    const over = new Promise<void>((resolve) => this.#leaving.push(resolve))
    return { correlationId: this.#events.correlationId, over }
  }

  /** The reader has all items before `from` and wants `credit` more. */
  next({ from, credit, resume, result }: Header): void {
    const first = Number(from)
    if (!Number.isSafeInteger(first) || first > this.#seq || !(Number(credit) >= 0)) return
    this.#isResultWanted ||= result === true
    this.#forget(first)
    this.#limit = Math.max(this.#limit, first + Math.min(Number(credit), WIDEST))
    if (resume === true) this.#repeat()
    void this.#pump()
  }

  #forget(before: number): void {
    while (this.#kept[0] && this.#kept[0].next <= before) this.#keptBytes -= this.#kept.shift()?.bytes ?? 0
  }

  #repeat(): void {
    for (const { frames } of this.#kept) this.#port.sendOn(frames)
    if (this.#end) this.#port.sendOn(this.#end)
  }

  get #isOver(): boolean {
    return this.#end !== null || this.#cancelled
  }

  async #pump(): Promise<void> {
    if (this.#pumping) return
    this.#pumping = true
    try {
      while (!this.#isOver && this.#seq < this.#limit && this.#keptBytes < WINDOW_BYTES) {
        const next = this.#iterator.next()
        // A generator answers at once: promises for its items would take longer than everything else
        this.#take('then' in next ? await next : next)
      }
    } catch (error) {
      this.#exhausted = true
      this.#fail(error)
    } finally {
      this.#pumping = false
    }
  }

  #take({ value, done }: IteratorResult<unknown>): void {
    if (done) this.#exhausted = true
    if (this.#cancelled) return
    if (done) this.#finish(this.#endWith(value))
    else this.#push(value)
  }

  /** Readers that use only the items must not fail because of what the iterator returns: what cannot travel is reported here, and left out. */
  #endWith(value: unknown): Frame[] {
    const header = { id: this.id, seq: this.#seq }
    if (value === undefined || !this.#isResultWanted) return pack('END', header)
    try {
      const encoder = this.#port.encoder()
      const result = encoder.encode(value)
      return pack(
        'END',
        { ...header, result },
        encoder.frames.map((each) => Buffer.from(each)),
      )
    } catch (error) {
      this.#events.failed(error)
      return pack('END', header)
    }
  }

  #push(value: unknown): void {
    this.#items ??= new Items(this.id, this.#seq, this.#port.encoder())
    try {
      this.#items.add(value)
    } catch (error) {
      this.#fail(error)
      return
    }
    this.#seq++
    if (this.#items.isFull) this.#flush()
    else if (!this.#flushing) this.#flushSoon()
  }

  /** What comes in one turn of the event loop goes in one message. */
  #flushSoon(): void {
    this.#flushing = true
    setImmediate(() => {
      this.#flushing = false
      this.#flush()
    })
  }

  #flush(): void {
    const items = this.#items
    this.#items = null
    if (!items || items.next === items.seq || this.#cancelled) return
    const { next, bytes } = items
    const frames = items.pack()
    this.#kept.push({ next, bytes, frames })
    this.#keptBytes += bytes
    this.#port.sendOn(frames)
  }

  #fail(error: unknown): void {
    if (this.#isOver) return
    this.#events.failed(error)
    this.#finish(this.#port.packFailure({ id: this.id, seq: this.#seq }, error))
  }

  #finish(end: Frame[]): void {
    if (this.#isOver) return
    this.#flush()
    this.#end = end
    this.#port.sendOn(end)
  }

  /** The reader has left, or has gone: the iterator is told. */
  cancel(): void {
    if (this.#cancelled) return
    this.#cancelled = true
    this.#kept = []
    this.#items = null
    this.#events.over()
    for (const resolve of this.#leaving) resolve()
    void this.#close()
  }

  async #close(): Promise<void> {
    try {
      if (!this.#exhausted) await this.#iterator.return?.()
    } catch {
      // Nobody reads it any more
    }
    this.#events.closed()
  }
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
  readonly #id: number
  readonly #port: StreamPort
  readonly #state: ReaderState
  readonly #waiting: Waiting[] = []
  #batches: { values: unknown[]; next: number; bytes: number }[] = []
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
    if (batch) return Promise.resolve({ value: this.#take(batch), done: false })
    if (this.#end === 'done') return Promise.resolve({ value: this.#takeResult(), done: true })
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

  #takeResult(): unknown {
    const result = this.#result
    this.#result = undefined
    return result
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

  #take(batch: { values: unknown[]; next: number; bytes: number }): unknown {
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
    this.#port.emit('NEXT', { ...header, ...(resume && { resume }), ...(isFirst && { result: true }) })
  }

  /**
   * Items have come; those that are here already, after a reconnection, are passed over.
   *
   * @throws What `decode` throws; the items before that one are there.
   */
  items({ seq, bytes }: Header, values: unknown[], decode: (json: unknown) => unknown): void {
    if (this.#end || this.#isEarly(seq)) return
    const fresh = values.slice(this.#received - Number(seq))
    this.#received += fresh.length
    if (this.#received > this.#granted) throw new BadRequest('More items arrived than were requested')
    const undecoded = decodeAll(fresh, decode)
    // Both ends count the same, or else each would wait for the other
    if (fresh.length > 0) this.#deliver({ values: fresh, next: 0, bytes: Number(bytes) || 0 })
    if (undecoded) throw undecoded.error
  }

  /** Whether something before it is missing. After a reconnection it comes again, in its turn. */
  #isEarly(seq: unknown): boolean {
    if (Number(seq) <= this.#received) this.#isRepeated = false
    else if (!this.#isRepeated) throw new BadRequest('Items of the stream are missing')
    return this.#isRepeated
  }

  #deliver(batch: { values: unknown[]; next: number; bytes: number }): void {
    const { length } = batch.values
    if (this.#waiting.length > 0 && length >= MANY && !this.#isLimited)
      this.#ahead = Math.min(2 * this.#ahead, WIDEST)
    this.#batches.push(batch)
    while (this.#waiting.length > 0 && batch.next < length)
      this.#waiting.shift()?.resolve({ value: this.#take(batch), done: false })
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
    else first?.resolve({ value: this.#takeResult(), done: true })
    for (const each of others) each.resolve({ value: undefined, done: true })
    this.#state.over(this)
  }

  return(): Promise<IteratorResult<unknown>> {
    this.#batches = []
    this.#result = undefined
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
