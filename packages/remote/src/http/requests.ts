import type { ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { after } from '../common/timer.ts'
import { HttpFailure } from './failure.ts'

/** The requests of a gateway: how many it serves at once, and when all are answered. */
export class Requests {
  readonly #most: number
  /** All that are not answered. */
  readonly #open = new Set<ServerResponse>()
  /** Those that are complete, so that the gateway works for them. */
  readonly #served = new Set<ServerResponse>()
  #answered: (() => void) | undefined

  constructor(most: number) {
    this.#most = most
  }

  /** A request has arrived, perhaps without its body. */
  begin(response: ServerResponse): void {
    this.#open.add(response)
    if (this.#answered) response.shouldKeepAlive = false
    response.once('close', () => this.end(response))
  }

  /**
   * The request is complete, and counts until it is answered.
   *
   * @throws {@link HttpFailure} 503 if too many are.
   */
  serve(response: ServerResponse): void {
    this.checkRoom()
    if (this.#open.has(response)) this.#served.add(response)
  }

  /** @throws {@link HttpFailure} as {@link serve}. */
  checkRoom(): void {
    if (this.#served.size >= this.#most)
      throw new HttpFailure(503, 'Too many requests are in progress. Try again later')
  }

  /** Whether a response is being written to a connection. */
  isAnswering(socket: Duplex): boolean {
    return [...this.#open].some((each) => each.socket === socket && each.headersSent)
  }

  /** The response is written. */
  end(response: ServerResponse): void {
    this.#served.delete(response)
    if (this.#open.delete(response) && this.#open.size === 0) this.#answered?.()
  }

  /** Resolves when all are answered, or after so many milliseconds. Their connections are not used again. */
  async finish(grace: number): Promise<void> {
    for (const each of this.#open) if (!each.headersSent) each.shouldKeepAlive = false
    await new Promise<void>((resolve) => {
      const timer = after(grace, resolve)
      this.#answered = () => {
        clearTimeout(timer)
        resolve()
      }
      if (this.#open.size === 0) this.#answered()
    })
  }
}
