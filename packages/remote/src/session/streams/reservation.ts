// Node discards the data of two kinds of unread stream: it cancels the body of a garbage-collected
// `Response`, and resumes the output of a child process that has exited. A reservation postpones those two
// calls. It does not act as a reader, because hooks, schemas and the caller of a failed call may still read the
// stream. Any other `Readable` loses data only if it flows; see flow-reservation.ts.

import type { Socket } from 'node:net'
import { Readable } from 'node:stream'
import { ReadableStream, type ReadableStreamDefaultReader } from 'node:stream/web'
import { isCalledByNode } from '../../common/caller-frame.ts'
import { FlowReservation } from './flow-reservation.ts'
import type { AnyIterator } from './outflow.ts'
import { overrideMethod } from './override-method.ts'
import { isChildOutput, type StreamRole } from './unread-streams.ts'

/** Protects an unread stream's data until the peer requests it. */
export interface Reservation {
  /** Begins to buffer the output of a child that has exited, so that the child can emit `close`. */
  allowBuffering?(): void
  /** Whether there is a copy of items that have flowed out of the stream. */
  readonly hasItems?: boolean
  /** Removes and returns the oldest buffered item. Throws `Gone` if the stream's beginning is certainly lost. */
  takeItem?(): IteratorYieldResult<unknown> | undefined
  /**
   * Ends the reservation and returns true if a reader has paused the stream and left, as a hook does that
   * removes a header. That reader keeps its items.
   */
  endIfReaderLeft?(): boolean
  /** Notes that the stream is on offer. Locks a web stream, and throws if it has another reader. */
  lock?(): void
  unlock?(): void
  /** Ends the reservation. If the stream is `unused`, the postponed call is made now. */
  end(outcome: 'read' | 'unused'): void
}

/** Reserves a stream. Returns undefined if the stream needs no protection. */
export function reserveStream(stream: object, role: StreamRole): Reservation | undefined {
  if (stream instanceof ReadableStream) return new WebReservation(stream)
  if (!(stream instanceof Readable)) return undefined
  const hasReader = stream.listenerCount('data') + stream.listenerCount('readable') > 0
  if (isChildOutput(stream) && !stream.readableFlowing && !hasReader) return new OutputReservation(stream)
  return FlowReservation.create(stream, role)
}

/** Reserves a result that has no `StreamSource`. Returns the iterator to use instead of `iterator`. */
export function reserveForIterator(stream: object, iterator: AnyIterator): AnyIterator {
  // The first read of `iterator` ends the reservation
  const reservation = reserveStream(stream, 'result')
  if (!(reservation instanceof FlowReservation)) return iterator
  reservation.lock()

  let isRefused = false
  return {
    next() {
      try {
        return reservation.takeItem() ?? iterator.next()
      } catch (error) {
        isRefused = true
        throw error
      }
    },
    return() {
      reservation.end('read')
      // A stream that has flowed away is left to the program's own readers
      return isRefused ? undefined : iterator.return?.()
    },
  }
}

/** The reason with which `fetch` cancels the body of a collected `Response`. */
const COLLECTED_REASON = 'Response object has been garbage collected'

class WebReservation implements Reservation {
  readonly #stream: ReadableStream
  readonly #restore: () => void
  #reader: ReadableStreamDefaultReader | undefined
  #isCollected = false

  constructor(stream: ReadableStream) {
    this.#stream = stream
    const cancel = stream.cancel.bind(stream)
    this.#restore = overrideMethod(stream, 'cancel', async (reason: unknown) => {
      if (reason === COLLECTED_REASON) this.#isCollected = true
      else await cancel(reason)
    })
  }

  lock(): void {
    this.#reader ??= this.#stream.getReader()
  }

  unlock(): void {
    this.#reader?.releaseLock()
    this.#reader = undefined
  }

  end(outcome: 'read' | 'unused'): void {
    this.unlock()
    this.#restore()
    if (outcome === 'unused' && this.#isCollected)
      this.#stream.cancel(COLLECTED_REASON).catch(() => undefined)
  }
}

/** More than a child can leave in its pipe. The limit matters if another process keeps writing to that pipe. */
const MAX_BUFFERED_BYTES = 1024 * 1024

/**
 * Closes the file descriptor of a stream whose data has all arrived, so that the stream can be garbage-collected
 * if it is never read. `destroy()` would discard the data.
 */
function closePipe(stream: Socket & { _handle?: { close(): void } | null }): void {
  // The socket gets this count from its handle
  Reflect.defineProperty(stream, 'bytesRead', { value: stream.bytesRead })
  stream._handle?.close()
  stream._handle = null
}

/**
 * Lets a child that has exited emit `close` once its output has arrived, and leaves that output in the stream.
 * Node has no API for this, so its own listener is called early. If there is none, `close` waits for a reader.
 */
function closeChildAtEndOfFile(stream: Socket, isUnread: () => boolean): void {
  const notifyChild = (): void => {
    const [listener] = stream.listeners('close') as (() => void)[]
    if (!listener || !String(listener).includes('maybeClose(this)') || stream.destroyed || !isUnread()) return
    // `isChildOutput` needs a listener
    stream.off('close', listener).prependListener('close', () => undefined)
    closePipe(stream)
    listener()
  }

  if ((Reflect.get(stream, '_readableState') as { ended?: boolean } | undefined)?.ended) {
    setImmediate(notifyChild)
    return
  }

  const push = stream.push.bind(stream)
  overrideMethod(stream, 'push', (chunk: unknown, encoding?: BufferEncoding) => {
    if (chunk === null) setImmediate(notifyChild)
    return push(chunk, encoding)
  })
  // A request for more than the stream holds takes nothing, but raises its high-water mark
  if (stream.readableLength < MAX_BUFFERED_BYTES) stream.read(MAX_BUFFERED_BYTES)
}

class OutputReservation implements Reservation {
  readonly #stream: Socket
  readonly #resume: () => void
  readonly #chunks: unknown[] = []
  /** Undefined once the reservation has ended. */
  #restore: (() => void) | undefined
  #byteCount = 0
  #wasResumed = false
  #mayBuffer = false
  #isBuffering = false

  constructor(stream: Socket) {
    this.#stream = stream.on('newListener', this.#endIfRead)
    this.#resume = stream.resume.bind(stream)
    this.#restore = overrideMethod(stream, 'resume', this.#interceptResume)
  }

  readonly #interceptResume = (): Socket => {
    this.#wasResumed = true
    // A program calls `resume` to discard the output. Postponing that call would block a running child
    if (isCalledByNode(this.#interceptResume)) this.#beginBuffering()
    else this.end('unused')
    if (this.#isUnread()) closeChildAtEndOfFile(this.#stream, this.#isUnread)
    return this.#stream
  }

  readonly #isUnread = (): boolean => this.#restore !== undefined && !this.#isBuffering

  readonly #endIfRead = (event: unknown, listener: unknown): void => {
    if ((event === 'data' || event === 'readable') && listener !== this.#buffer) this.end('unused')
  }

  allowBuffering(): void {
    this.#mayBuffer = true
    this.#beginBuffering()
  }

  #beginBuffering(): void {
    if (!this.#restore || !this.#mayBuffer || !this.#wasResumed || this.#isBuffering) return
    this.#isBuffering = true
    this.#stream.on('data', this.#buffer)
    this.#resume()
  }

  readonly #buffer = (chunk: Buffer | string): void => {
    this.#chunks.push(chunk)
    this.#byteCount += chunk.length
    if (this.#byteCount > MAX_BUFFERED_BYTES) this.#stream.pause()
  }

  takeItem(): IteratorYieldResult<unknown> | undefined {
    return this.#chunks.length > 0 ? { value: this.#chunks.shift(), done: false } : undefined
  }

  end(outcome: 'read' | 'unused'): void {
    if (!this.#restore) return
    this.#restore()
    this.#restore = undefined
    this.#stream.off('newListener', this.#endIfRead).off('data', this.#buffer)
    if (outcome === 'unused' && this.#wasResumed) this.#resume()
  }
}
