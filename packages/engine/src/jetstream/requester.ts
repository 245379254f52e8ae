// Sends the messages that every task needs. The NATS client's own `request` creates several Error objects and
// a timer for each call, and writes to the socket after each microtask; that costs more than a short task.

import type { Msg, MsgHdrs, NatsConnection, PublishOptions } from '@nats-io/transport-node'
import { NO_RESPONSE, NoResponders, ServerError, Unavailable } from './server-errors.ts'

/**
 * A request times out after this many checks. Counting checks instead of time keeps requests from timing out
 * while this process is paused or blocked.
 */
const [CHECK_INTERVAL_MS, MAX_CHECKS] = [1000, 5]

interface PendingRequest {
  readonly subject: string
  checks: number
  resolve(response: never): void
  reject(error: unknown): void
}

interface OutgoingMessage {
  readonly subject: string
  readonly data: Uint8Array | string
  readonly options: PublishOptions | undefined
}

export class Requester {
  readonly #nats: NatsConnection
  readonly #inbox: string
  /** The requests without a response, keyed by their reply subjects. */
  readonly #pending = new Map<string, PendingRequest>()
  #outbox: OutgoingMessage[] = []
  #lastId = 0

  constructor(nats: NatsConnection, inbox: string) {
    this.#nats = nats
    this.#inbox = inbox
    nats.subscribe(`${inbox}.*`, {
      callback: (error, message) => {
        if (error === null) this.#receive(message)
      },
    })
    const timer = setInterval(() => this.#expire(), CHECK_INTERVAL_MS).unref()
    void nats.closed().then(() => clearInterval(timer))
  }

  /**
   * Makes a JetStream request, and resolves to its parsed response.
   *
   * @throws ServerError, or Unavailable if there is no response
   */
  request<T>(subject: string, data: Uint8Array | string, headers?: MsgHdrs): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const reply = `${this.#inbox}.${++this.#lastId}`
      this.#pending.set(reply, { subject, checks: 0, resolve, reject })
      this.send(subject, data, headers === undefined ? { reply } : { reply, headers })
    })
  }

  /** Sends a message. The messages of one event loop iteration are written together. */
  send(subject: string, data: Uint8Array | string, options?: PublishOptions): void {
    if (this.#outbox.push({ subject, data, options }) === 1) setImmediate(() => this.flush())
  }

  flush(): void {
    const messages = this.#outbox
    this.#outbox = []
    for (const { subject, data, options } of messages) {
      try {
        this.#nats.publish(subject, data, options)
      } catch (error) {
        this.#take(options?.reply ?? '')?.reject(error)
      }
    }
  }

  /** Fails the requests to a subject that this user may not publish to. */
  refuse(subject: string, error: Error): void {
    for (const [reply, request] of this.#pending)
      if (request.subject === subject) this.#take(reply)?.reject(error)
  }

  #take(reply: string): PendingRequest | undefined {
    const request = this.#pending.get(reply)
    this.#pending.delete(reply)
    return request
  }

  #receive(message: Msg): void {
    const request = this.#take(message.subject)
    try {
      request?.resolve(parseResponse(message) as never)
    } catch (error) {
      request?.reject(error)
    }
  }

  #expire(): void {
    for (const [reply, request] of this.#pending)
      if (++request.checks > MAX_CHECKS) this.#take(reply)?.reject(new Unavailable(NO_RESPONSE))
  }
}

function parseResponse({ data, headers }: Msg): unknown {
  if (data.length === 0 && headers?.code === 503) throw new NoResponders()
  if (data.length === 0 && headers?.hasError) throw new ServerError(headers)
  const response = JSON.parse(Buffer.from(data.buffer, data.byteOffset, data.length).toString())
  if (response.error !== undefined) throw new ServerError(response.error)
  return response
}
