import { Queue } from '../../sockets/io/queue.ts'
import { Waiter } from '../../sockets/io/waiting.ts'
import type { ZapStatus } from '../../zap/reply.ts'
import type { Mechanism } from './request.ts'

/** The decision on a client. It contains neither passwords nor secret keys. */
export interface Decision {
  /**
   * 200: accepted; 300: temporarily refused; 400: rejected; 500: rejected by a handler, as an internal error.
   */
  readonly status: ZapStatus
  /** A human-readable status text. */
  readonly text: string
  /** The client's IP address. */
  readonly address: string
  /** The ZAP domain of the socket; may be empty. */
  readonly domain: string
  /** The client's security mechanism. */
  readonly mechanism: Mechanism
  /**
   * With CURVE, the client's public key as 40 characters of Z85, even if it was rejected; otherwise `null`.
   */
  readonly publicKey: string | null
  /**
   * The routing id of the server socket that the client wants to connect to; may be empty. libzmq never
   * reports the client's own routing id.
   */
  readonly routingId: Buffer
  /**
   * The identity of an accepted client: its user name, its public key, or the id that the handler returned.
   */
  readonly userId: string
  /** The metadata that the application receives about the client. */
  readonly metadata: Readonly<Record<string, string>>
  /** The error that the handler threw. */
  error?: unknown
}

type Result = IteratorResult<Decision, undefined>
const DONE: Result = { value: undefined, done: true }
/**
 * The maximum number of unread decisions. The oldest are dropped, so that an idle reader cannot exhaust
 * memory.
 */
const MAX_QUEUED_DECISIONS = 10_000

/** The queue of one reader's unread decisions. */
export class DecisionQueue implements AsyncIterableIterator<Decision, undefined> {
  readonly #unread = new Queue<Decision>()
  readonly #pendingCalls = new Queue<Waiter<Result>>()
  readonly #onEnd: () => void
  #ended = false

  constructor(onEnd: () => void) {
    this.#onEnd = onEnd
  }

  push(decision: Decision): void {
    const call = this.#pendingCalls.shift()
    if (call) {
      call.resolve({ value: decision, done: false })
      return
    }
    this.#unread.push(decision)
    if (this.#unread.size > MAX_QUEUED_DECISIONS) this.#unread.shift()
  }

  async next(): Promise<Result> {
    const decision = this.#unread.shift()
    if (decision) return { value: decision, done: false }
    if (this.#ended) return DONE
    const call = new Waiter<Result>()
    this.#pendingCalls.push(call)
    return call.promise
  }

  async return(): Promise<Result> {
    this.end()
    this.#unread.drain()
    return DONE
  }

  /** Ends the iteration once the queued decisions have been read. */
  end(): void {
    if (this.#ended) return
    this.#ended = true
    this.#onEnd()
    for (const each of this.#pendingCalls.drain()) each.resolve(DONE)
  }

  [Symbol.asyncIterator](): this {
    return this
  }
}
