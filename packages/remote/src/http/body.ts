import type { IncomingMessage, ServerResponse } from 'node:http'
import { setLongTimeout } from '../common/timer.ts'
import { createTooLargeError, decodeBody, parseCodings } from './codings.ts'
import { HttpFailure } from './failure.ts'

/** The limits for reading request bodies. */
export interface BodyOptions {
  /** The maximum size of one body, in bytes. */
  readonly maxBytes: number
  /** The maximum total size of all incomplete bodies, in bytes. */
  readonly maxTotalBytes: number
  /** The maximum pause within a body, in milliseconds. */
  readonly timeout: number
}

/** The minimum average rate of a body. Otherwise a client could keep a request open by trickling bytes. */
const MIN_BYTES_PER_SECOND = 1024
/** The maximum total time for discarding a rejected body. */
const DISCARD_TIMEOUT_MS = 30_000
/** The longest pause between chunks while a rejected body is discarded. */
const DISCARD_IDLE_MS = 2000

/** Reads request bodies, and limits the memory that they use. */
export class BodyReader {
  readonly #options: BodyOptions
  /** The total size of all incomplete bodies. */
  #bufferedBytes = 0

  constructor(options: BodyOptions) {
    this.#options = options
  }

  /**
   * Reads and decompresses the body of a request.
   *
   * @throws {@link HttpFailure} (rejects with) 400, 408, 413, 415; 503 if all clients together send too much.
   */
  async read(request: IncomingMessage, response: ServerResponse): Promise<Buffer> {
    const { maxBytes } = this.#options
    const { 'content-encoding': encoding, 'content-length': length, expect } = request.headers
    const codings = parseCodings(encoding)
    if (Number(length) > maxBytes) throw createTooLargeError(maxBytes)
    if (expect !== undefined && request.httpVersionMinor > 0) response.writeContinue()
    return decodeBody(await this.#receive(request), codings, maxBytes)
  }

  #receive(request: IncomingMessage): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = []
      let size = 0

      const end = (error?: Error): void => {
        timer.end()
        request.off('data', onData).off('end', end).off('close', onClose)
        this.#bufferedBytes -= size
        size = 0
        if (error) reject(error)
        else resolve(Buffer.concat(chunks))
      }

      const onClose = (): void => end(new HttpFailure(400, 'The client has closed the connection'))
      const timer = new BodyTimer(this.#options.timeout, end)
      const onData = (chunk: Buffer): void => {
        size += chunk.length
        this.#bufferedBytes += chunk.length
        chunks.push(chunk)
        timer.extend(size)
        const problem = this.#checkSize(size)
        if (problem) end(problem)
      }

      request.on('data', onData).once('end', end).once('close', onClose)
    })
  }

  #checkSize(size: number): HttpFailure | undefined {
    if (size > this.#options.maxBytes) return createTooLargeError(this.#options.maxBytes)
    return this.#bufferedBytes > this.#options.maxTotalBytes
      ? new HttpFailure(503, 'The gateway is receiving too much data from other clients. Try again later')
      : undefined
  }
}

/** Fails a request whose body pauses for too long or arrives too slowly. */
class BodyTimer {
  readonly #timeoutMs: number
  readonly #startedAt = performance.now()
  readonly #onTimeout: () => void
  #timer: NodeJS.Timeout

  constructor(timeout: number, end: (error: Error) => void) {
    this.#timeoutMs = timeout
    this.#onTimeout = () =>
      end(new HttpFailure(408, 'The body did not arrive in time', { connection: 'close' }))
    this.#timer = setLongTimeout(timeout, this.#onTimeout)
  }

  /** Restarts the timer. `size` is the number of bytes received so far. */
  extend(size: number): void {
    const remainingMs =
      this.#startedAt + this.#timeoutMs + (size / MIN_BYTES_PER_SECOND) * 1000 - performance.now()
    clearTimeout(this.#timer)
    this.#timer = setLongTimeout(Math.max(0, Math.min(this.#timeoutMs, remainingMs)), this.#onTimeout)
  }

  end(): void {
    clearTimeout(this.#timer)
  }
}

/** Whether the request has a body that has not been received in full. */
export function hasUnreadBody({ headers, complete }: IncomingMessage): boolean {
  return !complete && (headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0)
}

/**
 * Reads and discards the rest of a body. If the connection were closed at once, the OS would reset it when
 * more data arrives, and a client that is still sending would miss the response.
 */
export function discardBody(request: IncomingMessage): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      for (const each of [totalTimer, idleTimer]) clearTimeout(each)
      resolve()
    }
    const totalTimer = setTimeout(end, DISCARD_TIMEOUT_MS)
    const idleTimer = setTimeout(end, DISCARD_IDLE_MS)
    request.once('end', end).once('close', end)
    request.on('data', () => idleTimer.refresh())
  })
}
