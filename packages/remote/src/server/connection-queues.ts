import type { IncomingMessage } from '../transport/server-socket.ts'

/** A queued message. */
export interface QueuedMessage {
  readonly message: IncomingMessage
  /** The time of arrival, from `performance.now()`. */
  readonly arrivedAt: number
  readonly size: number
}

/** A first-in, first-out queue. It avoids `Array#shift`, which is slow because it copies long arrays. */
class Fifo<Item> {
  #front: Item[] = []
  #back: Item[] = []

  get length(): number {
    return this.#front.length + this.#back.length
  }

  push(item: Item): void {
    this.#back.push(item)
  }

  shift(): Item | undefined {
    if (this.#front.length === 0) [this.#front, this.#back] = [this.#back.reverse(), this.#front]
    return this.#front.pop()
  }
}

/**
 * A queue for each connection. They are served in turn, so a client with many calls does not delay the
 * others.
 */
export class ConnectionQueues {
  length = 0
  bytes = 0
  readonly #byId = new Map<string, Fifo<QueuedMessage>>()
  readonly #roundRobin = new Fifo<{ id: string; queue: Fifo<QueuedMessage> }>()

  get routingIds(): Buffer[] {
    return [...this.#byId.keys()].map((each) => Buffer.from(each, 'latin1'))
  }

  push(waiting: QueuedMessage): void {
    const id = waiting.message.frames[0]?.toString('latin1') ?? ''
    const queue = this.#byId.get(id) ?? new Fifo()
    if (queue.length === 0) {
      this.#byId.set(id, queue)
      this.#roundRobin.push({ id, queue })
    }
    queue.push(waiting)
    this.length++
    this.bytes += waiting.size
  }

  shift(): QueuedMessage | undefined {
    const turn = this.#roundRobin.shift()
    const message = turn?.queue.shift()
    if (!turn || !message) return undefined
    if (turn.queue.length > 0) this.#roundRobin.push(turn)
    else this.#byId.delete(turn.id)
    this.length--
    this.bytes -= message.size
    return message
  }
}
