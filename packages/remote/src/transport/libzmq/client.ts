import { setTimeout } from 'node:timers/promises'
import { Dealer, type Observer } from 'czmq'
import { AccessDenied, type RemoteError } from '../../common/errors.ts'
import type { Frame } from '../../protocol/messages.ts'
import {
  type ClientSocket,
  type ClientSocketEvents,
  type ClientSocketOptions,
  LINGER,
  mechanismMismatch,
  RETRY,
  rejectedKey,
} from '../client-socket.ts'
import { isIpv6, secureClient } from '../curve.ts'
import { heartbeatOptions } from '../heartbeat.ts'
import { resolveElsewhere } from '../network-scope.ts'

/**
 * A DEALER of libzmq. When it breaks, its socket is read until it is empty: the event `disconnect` can overtake the last messages, which are
 * valid. The socket must not be `immediate`: libzmq 4.3.4 then drops unread messages when the connection ends, and one of six BYE messages of daemons
 * was lost. So nothing is sent before the event `handshake`, and the socket is not used again when the connection breaks.
 */
export class LibzmqClientSocket implements ClientSocket {
  readonly #options: ClientSocketOptions
  readonly #events: ClientSocketEvents
  readonly #dealer: Dealer
  #observer: Observer | null = null
  /** Whether it has come about: until then libzmq tries on by itself. */
  #ready = false
  #closed = false
  turnedAway = false

  constructor(options: ClientSocketOptions, events: ClientSocketEvents) {
    const { context, heartbeat } = options
    this.#options = options
    this.#events = events
    this.#dealer = new Dealer({
      context,
      ...(isIpv6(options.endpoint) && { ipv6: true }),
      linger: 0,
      sendHighWaterMark: 0,
      receiveHighWaterMark: 0,
      ...heartbeatOptions(heartbeat),
    })
  }

  begin(): void {
    const { endpoint, key, certificate, reach } = this.#options
    secureClient(this.#dealer, key, certificate)
    const isInside = endpoint.startsWith('inproc:')
    if (!isInside) this.#observe()
    if (reach === 'anywhere') void this.#connectAway(endpoint)
    else this.#dealer.connect(endpoint)
    void this.#receiveAll()
    // Inside the process there are no events
    if (isInside) this.#becomeReady()
  }

  /** Names are looked up here, or else one could lead to what is known on this machine alone. */
  async #connectAway(endpoint: string): Promise<void> {
    while (!this.#closed) {
      try {
        const address = await resolveElsewhere(endpoint)
        if (!this.#closed) this.#dealer.connect(address)
        return
      } catch (error) {
        if (error instanceof AccessDenied) {
          this.#refused(error)
          return
        }
      }
      // As libzmq does with names that it does not find
      await setTimeout(RETRY, undefined, { ref: false })
    }
  }

  #observe(): void {
    this.#observer = this.#dealer.events
    this.#observer.on('handshake', () => this.#becomeReady())
    this.#observer.on('disconnect', () => {
      if (this.#ready) setImmediate(() => this.#drained())
    })
    this.#observer.on('connect:retry', () => {
      if (!this.#closed) this.#events.failed(this)
    })
    this.#observer.on('handshake:error:auth', () => this.#refused(rejectedKey(this.#options)))
    this.#observer.on('handshake:error:protocol', ({ error }) => {
      if (error.code === 'ERR_ZMTP_MECHANISM_MISMATCH') this.#refused(mechanismMismatch(this.#options))
    })
    this.#observer.on('handshake:error:other', () => {
      this.turnedAway = true
    })
  }

  #refused(error: RemoteError): void {
    if (!this.#closed) this.#events.refused(this, error)
  }

  #becomeReady(): void {
    if (this.#ready || this.#closed) return
    this.#ready = true
    this.#events.ready(this)
  }

  /** What has come before the connection broke counts. */
  #drained(): void {
    if (this.#closed) return
    if (this.#dealer.readable) setImmediate(() => this.#drained())
    else this.#events.lost(this)
  }

  async #receiveAll(): Promise<void> {
    try {
      await this.#dealer.consume((messages) => {
        for (const frames of messages) this.#received(frames)
      })
    } catch {
      if (!this.#closed) this.#events.lost(this)
    }
  }

  #received(frames: Buffer[]): void {
    if (!this.#closed) this.#events.received(this, frames)
  }

  send(frames: Frame[]): boolean {
    try {
      return !this.#closed && this.#dealer.trySend(frames)
    } catch {
      return false
    }
  }

  endWith(frames: Frame[]): void {
    if (this.send(frames)) this.#dealer.linger = LINGER
    this.close()
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#observer?.close()
    this.#dealer.close()
  }
}
