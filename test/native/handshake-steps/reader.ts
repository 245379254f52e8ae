import type { Received } from './api.ts'
import type { Cell } from './cell.ts'
import { framesOf, type Side } from './side.ts'

/** Receives from a socket whenever it polls as readable, and checks each message. A ROUTER sends it back. */
export class Reader {
  readonly #cell: Cell
  readonly #side: Side
  #isReceiving = false

  constructor(cell: Cell, side: Side) {
    this.#cell = cell
    this.#side = side
    this.#read().catch((error) => cell.check(side.isClosed, `a receive fails: ${error}`))
  }

  /** Waits until the socket is not readable. */
  async catchUp(): Promise<void> {
    const { socket, isClosed } = this.#side
    const isIdle = () => isClosed || (!this.#isReceiving && !socket.isReadable())
    await this.#cell.expect(isIdle, 'a readable socket is not polled')
  }

  /** Checks that no message is left once the socket is not readable. Call it when no more can arrive. */
  async checkEmpty(): Promise<void> {
    await this.catchUp()
    const { socket, isClosed } = this.#side
    this.#cell.check(
      isClosed || (await socket.tryReceive()) === null,
      'a socket has a message, but is not readable',
    )
  }

  async #read(): Promise<void> {
    for await (const _ of this.#side.socket.poll()) {
      this.#isReceiving = true
      const message = await this.#side.socket.tryReceive()
      this.#isReceiving = false
      if (message === null) return this.#cell.check(false, 'a socket is readable, but has no message')
      this.#handle(message)
    }
  }

  #handle({ frames, userId }: Received): void {
    const [cell, side] = [this.#cell, this.#side]
    const body = side.plan.type === 'ROUTER' ? frames.slice(1) : frames
    const [id = ''] = String(body[0]).split(' ')
    const sender = cell.plans.find(({ tag }) => id.startsWith(`${tag}:`))
    cell.check(
      sender !== undefined && String(body) === String(framesOf(id)),
      `a message was never sent: ${body}`,
    )
    if (sender === undefined) return
    const isServer = side.plan.name === 'server'
    const client = isServer ? sender.name : side.plan.name
    cell.check(cell.mayPass.has(client), 'a client that is not allowed is accepted')
    cell.check(!isServer || userId === cell.stage.credentials.userIdOf(client), 'the user id is wrong')
    const peers = cell.sides.filter(({ plan }) => plan.type === side.plan.type)
    cell.check(!peers.some(({ received }) => received.includes(id)), 'a message arrives twice')
    side.received.push(id)
    if (side.plan.type === 'ROUTER' && !side.isClosed) side.socket.trySend(frames)
  }
}
