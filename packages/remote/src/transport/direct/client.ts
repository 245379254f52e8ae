import { lookup } from 'node:dns/promises'
import { clearTimeout, setImmediate, setTimeout } from 'node:timers'
import { getSystemErrorName } from 'node:util'
import { AccessDenied } from '../../common/errors.ts'
import type { Frame } from '../../protocol/messages.ts'
import {
  type ClientSocket,
  type ClientSocketEvents,
  type ClientSocketOptions,
  FULL,
  LINGER,
  mechanismMismatch,
  RETRY,
  rejectedKey,
} from '../client-socket.ts'
import { heartbeatOptions } from '../heartbeat.ts'
import { resolveElsewhere } from '../network-scope.ts'
import { DEALER, type ProtocolError, VERSION_SIZE, type Version } from '../zmtp/handshake.ts'
import { Connection } from './connection.ts'
import { type Endpoint, remoteEndpoint } from './endpoint.ts'
import type { Reactor } from './native.ts'

/** The errors of a connection that the peer has accepted and closed. */
const CLOSED_BY_PEER = ['EPIPE', 'ECONNRESET']

/** A client's connection on a direct socket. It tries to connect until it succeeds or is closed. */
export class DirectClientSocket implements ClientSocket {
  readonly #reactor: Reactor
  readonly #endpoint: Endpoint
  readonly #options: ClientSocketOptions
  readonly #events: ClientSocketEvents
  #connection: Connection | null = null
  #retry: NodeJS.Timeout | undefined
  /**
   * Whether the greeting and READY are sent at once, which saves two round trips. If that fails, they are sent step by step: peers before ZMTP 3.0
   * need that, and libzmq with CURVE would disconnect before it has named its mechanism.
   */
  #isEager = true
  #ready = false
  #closed = false
  turnedAway = false

  constructor(
    { reactor, endpoint }: { reactor: Reactor; endpoint: Endpoint },
    options: ClientSocketOptions,
    events: ClientSocketEvents,
  ) {
    this.#reactor = reactor
    this.#endpoint = endpoint
    this.#options = options
    this.#events = events
  }

  begin(): void {
    if (this.#endpoint.kind === 'name' || this.#options.reach === 'anywhere') {
      void this.#attempt()
      return
    }
    const code = this.#connect(this.#endpoint.host)
    if (FULL.has(code)) throw Object.assign(new Error(`connect ${code} ${this.#options.endpoint}`), { code })
    // The call that needs this connection is not pending yet
    if (code !== null) setImmediate(() => this.#failed())
  }

  async #attempt(): Promise<void> {
    try {
      const host = await this.#resolve()
      if (!this.#closed && this.#connect(host) !== null) this.#failed()
    } catch (error) {
      if (error instanceof AccessDenied && !this.#closed) this.#events.refused(this, error)
      else this.#failed()
    }
  }

  async #resolve(): Promise<string> {
    const { endpoint, reach } = this.#options
    if (reach === 'anywhere') return remoteEndpoint(await resolveElsewhere(endpoint))?.host ?? ''
    const { kind, host } = this.#endpoint
    return kind === 'name' ? (await lookup(host, { family: 4 })).address : host
  }

  /** Returns the code of an immediate error, or null. */
  #connect(host: string): string | null {
    const { native, notifier } = this.#reactor
    const awaited = this.#isEager ? 0 : VERSION_SIZE + 1
    const settings = { linger: LINGER, awaited, ...heartbeatOptions(this.#options.heartbeat) }
    const socket = native.connect(notifier, host, this.#endpoint.port, DEALER.opening, settings)
    if (typeof socket === 'number') return getSystemErrorName(socket)
    this.#connection = new Connection(this.#reactor, socket, {
      role: DEALER,
      largest: -1,
      ready: (_, version) => this.#greeted(version),
      received: (messages) => {
        for (const frames of messages) if (!this.#closed) this.#events.received(this, frames)
      },
      ended: (reason) => this.#ended(reason),
    })
    return null
  }

  #greeted(version: Version): void {
    if (version < 3 && this.#isEager) {
      this.#handshakeFailed()
      return
    }
    this.#ready = true
    this.#events.ready(this)
  }

  #ended(reason: ProtocolError | number): void {
    const kind = typeof reason === 'number' ? getSystemErrorName(-reason) : reason.kind
    if (this.#ready) this.#events.lost(this)
    else if (kind === 'mechanism') this.#events.refused(this, mechanismMismatch(this.#options))
    else if (kind === 'denied') this.#events.refused(this, rejectedKey(this.#options))
    else if (kind === 'malformed' || CLOSED_BY_PEER.includes(kind)) this.#handshakeFailed()
    else this.#failed()
  }

  #handshakeFailed(): void {
    this.#connection?.close()
    if (this.#isEager) {
      this.#isEager = false
      void this.#attempt()
      return
    }
    this.turnedAway = true
    this.#failed()
  }

  #failed(): void {
    if (this.#closed) return
    // The delay varies, so that the clients of a restarted daemon do not all connect at once
    this.#retry = setTimeout(() => void this.#attempt(), RETRY * (1 + Math.random()))
    this.#events.failed(this)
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
    clearTimeout(this.#retry)
    this.#connection?.close()
  }
}
