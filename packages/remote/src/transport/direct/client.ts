import { getSystemErrorName } from 'node:util'
import { type Connection, connect, type Endpoint, type Peer, type ProtocolError } from 'czmq/direct'
import type { Frame } from '../../protocol/messages.ts'
import {
  type ClientSocket,
  type ClientSocketEvents,
  type ClientSocketOptions,
  type ConnectAttempt,
  createConnectError,
  createHandshakeError,
  createMechanismError,
  createRejectedKeyError,
  LINGER_MS,
} from '../client-socket.ts'
import { createDirectOptions } from './options.ts'

/** The errors of a connection that the peer has accepted and closed. */
const CLOSED_BY_PEER = ['EPIPE', 'ECONNRESET']

/**
 * A client's connection on a direct socket, which speaks ZeroMQ's protocol without libzmq. It first sends its
 * whole greeting at once, and falls back to a stepwise handshake if that fails.
 */
export class DirectClientSocket implements ClientSocket {
  readonly #endpoint: Endpoint
  readonly #target: string
  readonly #options: ClientSocketOptions
  readonly #events: ClientSocketEvents
  #connection: Connection | null = null
  #isEager: boolean
  #isReady = false
  #isClosed = false

  constructor(
    attempt: ConnectAttempt & { endpoint: Endpoint },
    options: ClientSocketOptions,
    events: ClientSocketEvents,
  ) {
    this.#endpoint = attempt.endpoint
    this.#target = attempt.target
    this.#isEager = !attempt.isRetry
    this.#options = options
    this.#events = events
  }

  begin(): void {
    const options = createDirectOptions(this.#options, LINGER_MS, -1)
    this.#connection = connect(this.#endpoint, options, this.#isEager ? 'eager' : 'stepwise')
    this.#connection.start({
      ready: (peer) => this.#handleGreeting(peer),
      received: (messages) => {
        for (const frames of messages) if (!this.#isClosed) this.#events.received(frames)
      },
      ended: (reason) => this.#handleEnd(reason),
    })
  }

  #handleGreeting({ version }: Peer): void {
    if (version < 3 && this.#isEager) {
      this.#handleHandshakeFailure()
      return
    }
    this.#isReady = true
    this.#events.ready(version > 1)
  }

  #handleEnd(reason: ProtocolError | number): void {
    const kind = typeof reason === 'number' ? getSystemErrorName(-reason) : reason.kind
    if (this.#isReady) this.#events.ended(createHandshakeError(this.#options))
    else if (kind === 'mechanism') this.#events.refused(createMechanismError(this.#options))
    else if (kind === 'denied') this.#events.refused(createRejectedKeyError(this.#options))
    else if (kind === 'malformed' || CLOSED_BY_PEER.includes(kind)) this.#handleHandshakeFailure()
    else this.#events.ended(createConnectError(kind, this.#target))
  }

  #handleHandshakeFailure(): void {
    this.#connection?.close()
    if (!this.#isEager) {
      this.#events.ended(createHandshakeError(this.#options))
      return
    }
    this.#isEager = false
    try {
      this.begin()
    } catch (error) {
      this.#events.ended(error as Error)
    }
  }

  send(frames: Frame[]): boolean {
    return this.#connection?.send(frames) === true
  }

  sendAndClose(frames: Frame[]): void {
    if (this.send(frames)) this.#connection?.close(LINGER_MS)
    this.close()
  }

  close(): void {
    this.#isClosed = true
    this.#connection?.close()
  }
}
