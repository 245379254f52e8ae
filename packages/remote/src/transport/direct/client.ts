import { getSystemErrorName } from 'node:util'
import { type Connection, connect, type Endpoint, type Peer, type ProtocolError } from 'czmq/direct'
import type { Frame } from '../../protocol/messages.ts'
import {
  type Attempt,
  type ClientSocket,
  type ClientSocketEvents,
  type ClientSocketOptions,
  handshakeFailure,
  LINGER,
  mechanismMismatch,
  rejectedKey,
  systemFailure,
} from '../client-socket.ts'
import { directOptions } from './options.ts'

/** The errors of a connection that the peer has accepted and closed. */
const CLOSED_BY_PEER = ['EPIPE', 'ECONNRESET']

/**
 * A client's connection on a direct socket. It first sends its whole greeting at once, and falls back to a
 * stepwise handshake if that fails.
 */
export class DirectClientSocket implements ClientSocket {
  readonly #endpoint: Endpoint
  readonly #target: string
  readonly #options: ClientSocketOptions
  readonly #events: ClientSocketEvents
  #connection: Connection | null = null
  #isEager: boolean
  #ready = false
  #closed = false

  constructor(
    attempt: Attempt & { endpoint: Endpoint },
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
    const options = directOptions(this.#options, LINGER, -1)
    this.#connection = connect(this.#endpoint, options, this.#isEager ? 'eager' : 'stepwise')
    this.#connection.start({
      ready: (peer) => this.#greeted(peer),
      received: (messages) => {
        for (const frames of messages) if (!this.#closed) this.#events.received(frames)
      },
      ended: (reason) => this.#ended(reason),
    })
  }

  #greeted({ version }: Peer): void {
    if (version < 3 && this.#isEager) {
      this.#handshakeFailed()
      return
    }
    this.#ready = true
    this.#events.ready(version > 1)
  }

  #ended(reason: ProtocolError | number): void {
    const kind = typeof reason === 'number' ? getSystemErrorName(-reason) : reason.kind
    if (this.#ready) this.#events.ended(handshakeFailure(this.#options))
    else if (kind === 'mechanism') this.#events.refused(mechanismMismatch(this.#options))
    else if (kind === 'denied') this.#events.refused(rejectedKey(this.#options))
    else if (kind === 'malformed' || CLOSED_BY_PEER.includes(kind)) this.#handshakeFailed()
    else this.#events.ended(systemFailure(kind, this.#target))
  }

  #handshakeFailed(): void {
    this.#connection?.close()
    if (!this.#isEager) {
      this.#events.ended(handshakeFailure(this.#options))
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

  endWith(frames: Frame[]): void {
    if (this.send(frames)) this.#connection?.close(LINGER)
    this.close()
  }

  close(): void {
    this.#closed = true
    this.#connection?.close()
  }
}
