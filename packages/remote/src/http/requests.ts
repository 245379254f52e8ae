import type { ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { setLongTimeout } from '../common/timer.ts'
import { HttpFailure } from './failure.ts'

/** Tracks a gateway's requests, to limit concurrency and to wait for them at shutdown. */
export class Requests {
  readonly #most: number
  /** All unfinished responses. */
  readonly #open = new Set<ServerResponse>()
  /** The responses whose requests were received in full. Only these count towards the limit. */
  readonly #served = new Set<ServerResponse>()
  #answered: (() => void) | undefined

  constructor(most: number) {
    this.#most = most
  }

  /** Registers a new request, whose body may still be arriving. */
  begin(response: ServerResponse): void {
    this.#open.add(response)
    if (this.#answered) response.shouldKeepAlive = false
    response.once('close', () => this.end(response))
  }

  /**
   * Counts a fully received request towards the limit, until its response ends.
   *
   * @throws {@link HttpFailure} 503 if the limit is reached.
   */
  serve(response: ServerResponse): void {
    this.checkRoom()
    if (this.#open.has(response)) this.#served.add(response)
  }

  /** @throws {@link HttpFailure} 503 if the limit is reached. */
  checkRoom(): void {
    if (this.#served.size >= this.#most)
      throw new HttpFailure(503, 'Too many requests are in progress. Try again later')
  }

  /** Whether a response is being written to a connection. */
  isAnswering(socket: Duplex): boolean {
    return [...this.#open].some((each) => each.socket === socket && each.headersSent)
  }

  /** Removes a request whose response has been written. */
  end(response: ServerResponse): void {
    this.#served.delete(response)
    if (this.#open.delete(response) && this.#open.size === 0) this.#answered?.()
  }

  /** Disables keep-alive, and resolves when all responses have ended or after `grace` milliseconds. */
  async finish(grace: number): Promise<void> {
    for (const each of this.#open) if (!each.headersSent) each.shouldKeepAlive = false
    await new Promise<void>((resolve) => {
      const timer = setLongTimeout(grace, resolve)
      this.#answered = () => {
        clearTimeout(timer)
        resolve()
      }
      if (this.#open.size === 0) this.#answered()
    })
  }
}
