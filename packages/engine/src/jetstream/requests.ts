// A worker's open pull requests for tasks.

import type { Consumer, ConsumerMessages } from '@nats-io/jetstream'
import type { Subscription } from '@nats-io/transport-node'

/** The time after which a pull request expires. */
const REQUEST_EXPIRY_MS = 10_000
/** How long to wait for the server to confirm that a request is drained. */
export const DRAIN_TIMEOUT_MS = 2000

export class PullRequests {
  readonly #openRequests = new Set<ConsumerMessages>()

  /** Requests up to `count` tasks. */
  async add(consumer: Consumer, count: number): Promise<ConsumerMessages> {
    const request = await consumer.fetch({ max_messages: count, expires: REQUEST_EXPIRY_MS })
    this.#openRequests.add(request)
    void request.closed().then(() => this.#openRequests.delete(request))
    return request
  }

  /**
   * Ends the requests after receiving the tasks that the server has already sent. Otherwise those tasks would
   * be redelivered only after `ackWait`.
   */
  drain(): void {
    for (const request of this.#openRequests) {
      // The NATS client has no method to drain a request, but a request ends when its subscription is
      // drained. That subscription, `sub`, is not public API, so package.json pins the client's version. If
      // `sub` is missing, close the request immediately
      const { sub } = request as ConsumerMessages & { sub?: Subscription }
      if (sub?.isDraining()) continue
      const close = () => void request.close()
      const timer = setTimeout(close, DRAIN_TIMEOUT_MS)
      void request.closed().then(() => clearTimeout(timer))
      if (sub === undefined) close()
      else sub.drain().catch(close)
    }
  }

  /** Ends the requests immediately. */
  close(): void {
    for (const request of this.#openRequests) void request.close()
  }
}
