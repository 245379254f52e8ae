// A worker's open pull requests for tasks.

import type { Msg, Subscription } from '@nats-io/transport-node'
import { updateEstimate } from './byte-budget.ts'
import { toNanoseconds } from './creation.ts'
import { NO_RESPONSE, NoResponders, Unavailable } from './server-errors.ts'
import type { Store } from './store.ts'
import { TaskMessage } from './task-message.ts'

/** The time after which the server ends a pull request. */
const REQUEST_EXPIRY_MS = 5000
/** How long a stopping worker waits for the server to confirm that its requests are drained. */
export const DRAIN_TIMEOUT_MS = 2000

/** The statuses with which a pull request ends normally: 404 (no messages) and 408 (request expired). */
const END_STATUSES = new Set([404, 408])

export class PullRequests {
  readonly #store: Store
  readonly #openRequests = new Set<Subscription>()
  /** Resolves when the server has discarded the pull requests that `drain` has ended. */
  #drained: Promise<unknown> = Promise.resolve()
  /** The number of tasks that are requested, but have not arrived. */
  #requestedCount = 0
  /** The expected size of a task; 0 until one has arrived. */
  #taskBytes = 0

  constructor(store: Store) {
    this.#store = store
  }

  /** The number of further tasks that can be requested within the connection's byte budget. */
  get room(): number {
    const fitting =
      this.#taskBytes && Math.floor(this.#store.connection.requester.budget.room / this.#taskBytes)
    return Math.max(1, fitting) - this.#requestedCount
  }

  /**
   * Requests up to `count` tasks, and resolves when the request has ended.
   *
   * @throws Unavailable if the server has refused or lost the request
   */
  async pull(count: number, receive: (message: TaskMessage) => void): Promise<void> {
    const { connection, names } = this.#store
    const limits = this.#getLimits(count)
    let remaining = limits.batch

    const reply = connection.createInbox()
    let failure: Error | null = null
    const callback = (error: Error | null, message: Msg) => {
      if (error === null && message.reply) {
        remaining--
        this.#recordArrival(message.data.length)
        return receive(new TaskMessage(message, connection.requester))
      }
      failure = error ?? toFailure(message)
      request.unsubscribe()
    }
    const request = connection.nats.subscribe(reply, { max: limits.batch, callback })

    const onLost = () => {
      failure = new Unavailable(NO_RESPONSE)
      void this.#drainRequest(request)
    }
    // Monitor the request, because it gets no response if the consumer's leader changes
    const expectation = { extraSeconds: 1, onLost }
    connection.monitor.add(expectation)

    this.#openRequests.add(request)
    // Publish directly. The requester would defer the request, so a `drain` could reach the server first
    connection.nats.publish(names.pullSubject, JSON.stringify(limits), { reply })
    this.#requestedCount += remaining

    await request.closed
    connection.monitor.remove(expectation)
    this.#requestedCount -= remaining
    this.#openRequests.delete(request)
    if (failure !== null) throw failure
  }

  /**
   * Returns the limits for a pull request. `max_bytes` is deliberately not set. With that limit, a cluster
   * can deliver the status message that ends the request before it delivers the request's tasks.
   */
  #getLimits(count: number): { batch: number; expires: number } {
    const { max_batch, max_expires } = this.#store.streams.consumer.config
    const batch = Math.min(count, max_batch || count)
    const expires = Math.min(toNanoseconds(REQUEST_EXPIRY_MS), max_expires || Number.POSITIVE_INFINITY)
    return { batch, expires }
  }

  #recordArrival(bytes: number): void {
    this.#requestedCount--
    this.#taskBytes = updateEstimate(this.#taskBytes, bytes)
    this.#store.connection.requester.budget.count(bytes)
  }

  /** Like `drain`, but with a time limit, for a worker that is stopping. */
  stop(): void {
    this.drain()
    const timer = setTimeout(() => this.close(), DRAIN_TIMEOUT_MS)
    void Promise.all([...this.#openRequests].map(({ closed }) => closed)).then(() => clearTimeout(timer))
  }

  /**
   * Ends the requests after receiving the tasks that the server has already sent. Otherwise those tasks would
   * be redelivered only after `ackWait`.
   */
  drain(): void {
    const { connection, streams } = this.#store
    const open = [...this.#openRequests].filter((request) => !request.isDraining())
    if (!connection.isConnected) this.close()
    else if (open.length > 0)
      this.#drained = Promise.all(open.map((request) => this.#drainRequest(request)))
        // Ask for the consumer's info, which makes the server discard the drained requests. Otherwise
        // nats-server 2.9 would send the next requeued task to a drained request, and no worker would receive
        // that task until `ackWait` has passed
        .then(() => streams.consumer.getInfo())
        .catch(() => {})
  }

  /** Resolves when the server has discarded the drained requests, so that it is safe to requeue tasks. */
  whenDrained(): Promise<unknown> {
    return this.#drained
  }

  async #drainRequest(request: Subscription): Promise<void> {
    request.drain().catch(() => request.unsubscribe())
    await request.closed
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
