// A worker's standing requests for tasks.

import type { Consumer, ConsumerMessages } from '@nats-io/jetstream'
import type { Subscription } from '@nats-io/transport-node'

/** Milliseconds that a request stands. */
const EXPIRES = 10_000
/** Milliseconds that the server has to confirm the end of a request. */
const LONGEST_DRAIN = 2000

export class Requests {
  readonly #open = new Set<ConsumerMessages>()

  /** Asks for at most `count` tasks. */
  async add(consumer: Consumer, count: number): Promise<ConsumerMessages> {
    const request = await consumer.fetch({ max_messages: count, expires: EXPIRES })
    this.#open.add(request)
    void request.closed().then(() => this.#open.delete(request))
    return request
  }

  /** Ends the requests once the tasks that the server has already sent have arrived. These would otherwise wait for `ackWait`. */
  drain(): void {
    for (const request of this.#open) {
      // The client ends a request whose subscription is drained, but has no method for that. `sub` is not public, so
      // package.json requires an exact version of the client. With another one, the request may have to end at once
      const { sub } = request as ConsumerMessages & { sub?: Subscription }
      if (sub?.isDraining()) continue
      const close = () => void request.close()
      const timer = setTimeout(close, LONGEST_DRAIN)
      void request.closed().then(() => clearTimeout(timer))
      if (sub === undefined) close()
      else sub.drain().catch(close)
    }
  }

  /** Ends the requests at once. */
  close(): void {
    for (const request of this.#open) void request.close()
  }
}
