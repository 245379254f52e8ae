import type { IncomingMessage, ServerResponse } from 'node:http'
import { setLongTimeout } from '../common/timer.ts'
import { codingsOf, decodeBody, tooLarge } from './codings.ts'
import { HttpFailure } from './failure.ts'

/** The limits for reading request bodies. */
export interface BodyOptions {
  /** The maximum size of one body, in bytes. */
  readonly largest: number
  /** The maximum total size of all incomplete bodies, in bytes. */
  readonly all: number
  /** The maximum pause within a body, in milliseconds. */
  readonly timeout: number
}

/** The minimum average rate of a body. Otherwise a client could keep a request open by trickling bytes. */
const SLOWEST = 1024
/** Discarding a rejected body stops after a total time, or after a time without data. */
const [DISCARD, QUIET] = [30_000, 2000]

/** Reads request bodies, and limits the memory that they use. */
export class Bodies {
  readonly #options: BodyOptions
  /** The total size of all incomplete bodies. */
  #held = 0

  constructor(options: BodyOptions) {
    this.#options = options
  }

  /**
   * Reads and decompresses the body of a request.
   *
   * @throws {@link HttpFailure} (rejects with) 400, 408, 413, 415; 503 if all clients together send too much.
   */
  async read(request: IncomingMessage, response: ServerResponse): Promise<Buffer> {
    const { largest } = this.#options
    const { 'content-encoding': encoding, 'content-length': length, expect } = request.headers
    const codings = codingsOf(encoding)
    if (Number(length) > largest) throw tooLarge(largest)
    if (expect !== undefined && request.httpVersionMinor > 0) response.writeContinue()
    return decodeBody(await this.#received(request), codings, largest)
  }

  #received(request: IncomingMessage): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const chunks: Buffer[] = []
      let size = 0
      const end = (error?: Error): void => {
        patience.end()
        request.off('data', take).off('end', end).off('close', leave)
        this.#held -= size
        size = 0
        if (error) reject(error)
        else resolve(Buffer.concat(chunks))
      }
      const leave = (): void => end(new HttpFailure(400, 'The client has closed the connection'))
      const patience = new Patience(this.#options.timeout, end)
      const take = (chunk: Buffer): void => {
        size += chunk.length
        this.#held += chunk.length
        chunks.push(chunk)
        patience.extend(size)
        const problem = this.#problem(size)
        if (problem) end(problem)
      }
      request.on('data', take).once('end', end).once('close', leave)
    })
  }

  #problem(size: number): HttpFailure | undefined {
    if (size > this.#options.largest) return tooLarge(this.#options.largest)
    return this.#held > this.#options.all
      ? new HttpFailure(503, 'The gateway is receiving too much data from other clients. Try again later')
      : undefined
  }
}

/** Fails a request whose body pauses for too long or arrives too slowly. */
class Patience {
  readonly #timeout: number
  readonly #begin = performance.now()
  readonly #late: () => void
  #timer: NodeJS.Timeout

  constructor(timeout: number, end: (error: Error) => void) {
    this.#timeout = timeout
    this.#late = () => end(new HttpFailure(408, 'The body did not arrive in time', { connection: 'close' }))
    this.#timer = setLongTimeout(timeout, this.#late)
  }

  /** Restarts the timer. `size` is the number of bytes received so far. */
  extend(size: number): void {
    const left = this.#begin + this.#timeout + (size / SLOWEST) * 1000 - performance.now()
    clearTimeout(this.#timer)
    this.#timer = setLongTimeout(Math.max(0, Math.min(this.#timeout, left)), this.#late)
  }

  end(): void {
    clearTimeout(this.#timer)
  }
}

/** Whether a part of the body has not been read. */
export function hasMore({ headers, complete }: IncomingMessage): boolean {
  return !complete && (headers['transfer-encoding'] !== undefined || Number(headers['content-length']) > 0)
}

/**
 * Reads and discards the rest of a body. If the connection were closed at once, the OS would reset it when
 * more data arrives, and a client that is still sending would miss the response.
 */
export function discard(request: IncomingMessage): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      for (const each of [late, quiet]) clearTimeout(each)
      resolve()
    }
    const [late, quiet] = [setTimeout(end, DISCARD), setTimeout(end, QUIET)]
    request.once('end', end).once('close', end)
    request.on('data', () => quiet.refresh())
  })
}
