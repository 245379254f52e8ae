// Sends JetStream requests and acknowledgements with little overhead. The NATS client's own `request` is not
// used, because it creates several Error objects and a timer for each call, and writes to the socket after
// each microtask. That overhead takes longer than running a short task.

import type { Msg, MsgHdrs, NatsConnection, PublishOptions } from '@nats-io/transport-node'
import { ByteBudget } from './byte-budget.ts'
import type { Expectation, LinkMonitor } from './link-monitor.ts'
import {
  CONNECTION_CHANGED,
  NO_RESPONSE,
  NOT_SENT,
  NoResponders,
  ServerError,
  Unavailable,
} from './server-errors.ts'

/** An estimate of the bytes that the protocol adds to a request and its response. */
const OVERHEAD_BYTES = 200

export interface RequestOptions {
  headers?: MsgHdrs | undefined
  /** The name of the queue in which the request waits (see byte-budget.ts). Omit it to send at once. */
  flow?: string | undefined
  /** The size of the message that is written or read, if it is known. */
  bytes?: number | undefined
  /** Called just before the request is sent. Returning false cancels the request. */
  isWanted?: () => boolean
}

interface PendingRequest extends Expectation {
  readonly subject: string
  readonly uploadBytes: number
  readonly finish: ((bytes: number) => void) | undefined
  resolve(response: never): void
  reject(error: unknown): void
}

interface OutgoingMessage {
  readonly subject: string
  readonly data: Uint8Array | string
  readonly options: PublishOptions | undefined
}

export class Requester {
  readonly budget: ByteBudget = new ByteBudget()
  readonly #nats: NatsConnection
  readonly #monitor: LinkMonitor
  readonly #inbox: string
  /** The requests without a response, keyed by the number at the end of their reply subjects. */
  readonly #pending = new Map<number, PendingRequest>()
  #outbox: OutgoingMessage[] = []
  #lastId = 0
  #isSuspended = false

  constructor(nats: NatsConnection, inbox: string, monitor: LinkMonitor) {
    this.#monitor = monitor
    monitor.requests = this.#pending
    this.#nats = nats
    this.#inbox = inbox
    nats.subscribe(`${inbox}.*`, {
      callback: (error, message) => {
        if (error === null) this.#receive(message)
      },
    })
  }

  /**
   * Makes a JetStream request, and resolves to its parsed response.
   *
   * @throws ServerError if the server responds with an error
   * @throws Unavailable if there is no response
   */
  request<T>(subject: string, data: Uint8Array | string, options: RequestOptions = {}): Promise<T> {
    const { headers, flow, bytes, isWanted } = options
    return new Promise<T>((resolve, reject) => {
      const start = (finish?: (bytes: number) => void) => {
        if (this.#isSuspended || isWanted?.() === false) {
          reject(this.#isSuspended ? CONNECTION_CHANGED : NOT_SENT)
          return false
        }

        const id = ++this.#lastId
        const reply = `${this.#inbox}.${id}`
        const onLost = () => this.#take(id)?.reject(new Unavailable(NO_RESPONSE))
        const request = {
          subject,
          uploadBytes: data.length,
          earlierPings: this.#monitor.pingCount,
          finish,
          onLost,
          resolve,
          reject,
        }
        this.#pending.set(id, request)
        this.send(subject, data, headers === undefined ? { reply } : { reply, headers })
        return true
      }

      if (flow === undefined) start()
      else this.budget.add(flow, { bytes: bytes === undefined ? bytes : bytes + OVERHEAD_BYTES, start })
    })
  }

  /** Called when the connection is lost. Rejects all pending requests, and all new ones until `resume`. */
  suspend(): void {
    this.#isSuspended = true
    for (const id of this.#pending.keys()) this.#take(id)?.reject(CONNECTION_CHANGED)
  }

  resume(): void {
    this.#isSuspended = false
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
        // Unlike the client's TextEncoder, Buffer.from takes small buffers from a pool
        this.#nats.publish(subject, typeof data === 'string' ? Buffer.from(data) : data, options)
      } catch (error) {
        this.#take(this.#parseId(options?.reply ?? ''))?.reject(error)
      }
    }
  }

  /** Rejects all pending requests to `subject`. Called if the user lacks permission to publish to it. */
  refuse(subject: string, error: Error): void {
    for (const [id, request] of [...this.#pending])
      if (request.subject === subject) this.#take(id)?.reject(error)
  }

  #parseId(reply: string): number {
    return Number(reply.slice(this.#inbox.length + 1))
  }

  #take(id: number, response?: Msg): PendingRequest | undefined {
    const request = this.#pending.get(id)
    if (request === undefined) return undefined
    this.#pending.delete(id)
    if (response !== undefined) this.#monitor.recordResponse(request)
    request.finish?.(response ? request.uploadBytes + response.data.length + OVERHEAD_BYTES : 0)
    return request
  }

  #receive(message: Msg): void {
    const request = this.#take(this.#parseId(message.subject), message)
    try {
      request?.resolve(parseResponse(message) as never)
    } catch (error) {
      request?.reject(error)
    }
  }
}

function parseResponse({ data, headers }: Msg): unknown {
  if (data.length === 0 && headers?.code === 503) throw new NoResponders()
  if (data.length === 0 && headers?.hasError) throw new ServerError(headers)
  const response = JSON.parse(Buffer.from(data.buffer, data.byteOffset, data.length).toString())
  if (response.error !== undefined) throw new ServerError(response.error)
  return response
}
