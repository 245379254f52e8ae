import { CzmqError, Pull } from '../../../src/index.ts'
import { freePort } from '../../helpers/port.ts'

const DEADLINE_MS = 60_000

/** A receiver whose address is known before it binds. */
export class LatePeer {
  readonly address: string
  readonly #socket: Pull

  private constructor(address: string, options: object) {
    this.address = address
    this.#socket = new Pull(options)
    void this.#socket.events
  }

  static async create(options: object = {}): Promise<LatePeer> {
    return new LatePeer(`tcp://127.0.0.1:${await freePort('tcp')}`, options)
  }

  bind(): void {
    this.#socket.bindSync(this.address)
  }

  /** Resolves to all messages of a sender that has exited. */
  async takeMessages(): Promise<string[]> {
    await this.#awaitDisconnections()
    const messages: string[] = []
    for (let next = this.#socket.tryReceive(); next; next = this.#socket.tryReceive())
      messages.push(String(next))
    return messages
  }

  /** Messages need a handshake, so the `accept` event of each connection that has any is already queued. */
  async #awaitDisconnections(): Promise<void> {
    let open = 0
    try {
      for (;;) {
        const { type } = await this.#socket.events.receive({ timeout: open > 0 ? DEADLINE_MS : 0 })
        if (type === 'accept') open++
        if (type === 'disconnect') open--
      }
    } catch (error) {
      if (open > 0 || !(error instanceof CzmqError) || error.code !== 'EAGAIN') throw error
    }
  }

  [Symbol.dispose](): void {
    this.#socket.close()
  }
}
