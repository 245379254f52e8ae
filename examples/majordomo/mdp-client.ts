import { CzmqError, type MessageLike, Request } from 'czmq'
import { CLIENT } from './protocol.ts'

/** The retry options of a {@link Client}. */
export interface ClientOptions {
  /** The milliseconds to wait before retrying. */
  timeout?: number
  /** The total number of attempts. */
  attempts?: number
}

/** An MDP client, which sends one request at a time to the broker. */
export class Client {
  readonly #address: string
  readonly #timeout: number
  readonly #attempts: number
  #socket: Request

  constructor(address: string, { timeout = 2500, attempts = 3 }: ClientOptions = {}) {
    this.#address = address
    this.#timeout = timeout
    this.#attempts = attempts
    this.#socket = this.#createSocket()
  }

  /**
   * Returns the service's reply, or null if all attempts time out. Workers may receive the request more than
   * once.
   */
  async request(service: string, ...body: MessageLike[]): Promise<Buffer[] | null> {
    for (let attempt = 1; attempt <= this.#attempts; attempt++) {
      try {
        // A REQ socket adds the empty frame with which MDP messages begin
        await this.#socket.send([CLIENT, service, ...body])
        const [protocol, from, ...reply] = await this.#socket.receive({ timeout: this.#timeout })
        if (String(protocol) === CLIENT && String(from) === service) return reply
      } catch (error) {
        if (!(error instanceof CzmqError && error.code === 'EAGAIN')) throw error
      }
      this.#socket.close()
      this.#socket = this.#createSocket()
    }
    return null
  }

  close(): void {
    this.#socket.close()
  }

  #createSocket(): Request {
    const socket = new Request({ linger: 0 })
    socket.connect(this.#address)
    return socket
  }
}
