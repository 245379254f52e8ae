// A worker's open pull requests for tasks.

import type { Msg, Subscription } from '@nats-io/transport-node'
import { NO_RESPONSE, NoResponders, Unavailable } from './server-errors.ts'
import type { Store } from './store.ts'
import { TaskMessage } from './task-message.ts'

/** The time after which the server ends a pull request. */
const REQUEST_EXPIRY_MS = 5000
/** How much longer to wait for the server to do so. A request is lost if the consumer's leader changes. */
const EXPIRY_MARGIN_MS = 1500
/** How long to wait for the server to confirm that a request is drained. */
export const DRAIN_TIMEOUT_MS = 2000

/** The statuses with which a request ends normally: no messages, and expired. */
const END_STATUSES = new Set([404, 408])

export class PullRequests {
  readonly #store: Store
  readonly #openRequests = new Set<Subscription>()
  /** Resolves when the server has forgotten the drained requests. */
  #drained: Promise<unknown> = Promise.resolve()

  constructor(store: Store) {
    this.#store = store
  }

  /**
   * Requests up to `count` tasks, and resolves when the request has ended.
   *
   * @throws Unavailable if the server has refused or lost the request
   */
  async pull(count: number, receive: (message: TaskMessage) => void): Promise<void> {
    const { connection, names, streams } = this.#store
    const { max_batch, max_expires } = streams.consumer
    const batch = Math.min(count, max_batch || count)
    const expires = Math.min(REQUEST_EXPIRY_MS * 1_000_000, max_expires || Number.POSITIVE_INFINITY)
    const reply = connection.createInbox()
    let failure: Error | null = null
    const callback = (error: Error | null, message: Msg) => {
      if (error === null && message.reply) return receive(new TaskMessage(message, connection.requester))
      failure = error ?? toFailure(message)
      request.unsubscribe()
    }
    const request = connection.nats.subscribe(reply, { max: batch, callback })
    const giveUp = () => {
      failure = new Unavailable(NO_RESPONSE)
      void this.#drainRequest(request)
    }
    const timer = setTimeout(giveUp, REQUEST_EXPIRY_MS + EXPIRY_MARGIN_MS)
    this.#openRequests.add(request)
    // Not through the requester's outbox, because the request must precede a drain
    connection.nats.publish(names.pullSubject, JSON.stringify({ batch, expires }), { reply })
    await request.closed
    clearTimeout(timer)
    this.#openRequests.delete(request)
    if (failure !== null) throw failure
  }

  /**
   * Ends the requests after receiving the tasks that the server has already sent. Otherwise those tasks would
   * be redelivered only after `ackWait`.
   */
  drain(): void {
    const { connection, names } = this.#store
    const open = [...this.#openRequests].filter((request) => !request.isDraining())
    if (!connection.isConnected) this.close()
    else if (open.length > 0)
      this.#drained = Promise.all(open.map((request) => this.#drainRequest(request)))
        // This makes the server discard the requests. Otherwise nats-server 2.9 assigns the next returned
        // task to one of them, and delivers that task only after `ackWait`
        .then(() => connection.requester.request(names.consumerInfoSubject, ''))
        .catch(() => {})
  }

  /** Resolves when tasks can be returned to the queue. */
  whenDrained(): Promise<unknown> {
    return this.#drained
  }

  async #drainRequest(request: Subscription): Promise<void> {
    const close = () => request.unsubscribe()
    const timer = setTimeout(close, DRAIN_TIMEOUT_MS)
    request.drain().catch(close)
    await request.closed
    clearTimeout(timer)
  }

  /** Ends the requests immediately. */
  close(): void {
    for (const request of this.#openRequests) request.unsubscribe()
  }
}

/** Converts a status message to an error. Returns null if the request has ended normally. */
function toFailure({ headers }: Msg): Error | null {
  const { code = 0, description = '' } = headers ?? {}
  if (END_STATUSES.has(code)) return null
  if (code === 503) return new NoResponders()
  return new Unavailable(`NATS reports "${description}"`)
}
