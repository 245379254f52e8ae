import type { Socket } from 'node:net'
import { setImmediate } from 'node:timers'
import { Dealer, type Observer } from 'czmq'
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
} from '../client-socket.ts'
import { isIpv6, secureClient } from '../curve.ts'
import { heartbeatOptions } from '../heartbeat.ts'
import { probe } from '../probe.ts'

/**
 * A reconnect interval that never elapses, because the connector makes the next attempt. With -1, libzmq
 * would not report the failure, and would drop unread messages.
 */
const NEVER = 2 ** 29
const LOOPBACK = /^tcp:\/\/(127\.0\.0\.1|\[::1\]):\d+$/

/**
 * A client's connection on a libzmq DEALER. After a disconnection, the socket is read until it is empty,
 * because the event `disconnect` can overtake the last messages. The socket must not be `immediate`, or
 * libzmq 4.3.4 drops unread messages when the connection ends; one in six BYE messages was lost that way. So
 * nothing is sent before the event `handshake`, and the socket is not reused after a disconnection.
 *
 * libzmq does not report why it cannot connect. So a {@link probe} follows a failure, and precedes each
 * further attempt while nothing listens. There is no probe if the last connection was accepted, because a
 * balancer with two backends would send each probe to the healthy one, and each connection to the other.
 */
export class LibzmqClientSocket implements ClientSocket {
  readonly #attempt: Attempt
  readonly #options: ClientSocketOptions
  readonly #events: ClientSocketEvents
  #probe: Socket | null = null
  #dealer: Dealer | null = null
  #observer: Observer | null = null
  #ready = false
  #closed = false

  constructor(attempt: Attempt, options: ClientSocketOptions, events: ClientSocketEvents) {
    this.#attempt = attempt
    this.#options = options
    this.#events = events
  }

  begin(): void {
    const { target, isRetry, reason: last } = this.#attempt
    if (isRetry && wasUnreachable(last))
      this.#probe = probe(target, (reason) => (reason ? this.#end(reason) : this.#connectProbed()))
    if (!this.#probe) this.#connect(withSource(target))
  }

  #connectProbed(): void {
    try {
      if (!this.#closed) this.#connect(this.#attempt.target)
    } catch (error) {
      this.#end(error as Error)
    }
  }

  #connect(endpoint: string): void {
    const { context, heartbeat, key, certificate, spin } = this.#options
    const dealer = new Dealer({
      context,
      ...(isIpv6(endpoint) && { ipv6: true }),
      linger: 0,
      spin,
      reconnectInterval: NEVER,
      sendHighWaterMark: 0,
      receiveHighWaterMark: 0,
      ...heartbeatOptions(heartbeat),
    })
    this.#dealer = dealer
    secureClient(dealer, key, certificate)
    const isInside = endpoint.startsWith('inproc:')
    if (!isInside) this.#observe(dealer.events)
    dealer.connect(endpoint)
    void this.#receiveAll(dealer)
    // inproc connections have no events
    if (isInside) this.#becomeReady()
  }

  #observe(observer: Observer): void {
    this.#observer = observer
    let isAccepted = false
    observer.on('connect', () => {
      isAccepted = true
    })
    observer.on('handshake', () => this.#becomeReady())
    observer.on('disconnect', () => setImmediate(() => this.#drained()))
    observer.on('connect:retry', () => {
      if (!isAccepted) this.#explain()
    })
    observer.on('handshake:error:auth', () => this.#refused(rejectedKey(this.#options)))
    observer.on('handshake:error:protocol', ({ error }) => {
      if (error.code === 'ERR_ZMTP_MECHANISM_MISMATCH') this.#refused(mechanismMismatch(this.#options))
    })
  }

  #explain(): void {
    const { target } = this.#attempt
    const end = (reason: Error | null): void =>
      this.#end(reason ?? new Error(`libzmq could not connect to ${target}`))
    this.#probe = this.#closed ? null : probe(target, end)
    if (!this.#probe) end(null)
  }

  #end(reason: Error): void {
    if (!this.#closed) this.#events.ended(reason)
  }

  #refused(error: Error): void {
    if (!this.#closed) this.#events.refused(error)
  }

  #becomeReady(): void {
    if (this.#ready || this.#closed) return
    this.#ready = true
    this.#events.ready(true)
  }

  /** Reports the disconnection once all messages that arrived before it have been read. */
  #drained(): void {
    if (this.#closed) return
    if (this.#dealer?.readable) setImmediate(() => this.#drained())
    else this.#end(handshakeFailure(this.#options))
  }

  async #receiveAll(dealer: Dealer): Promise<void> {
    try {
      await dealer.consume((messages) => {
        for (const frames of messages) if (this.#ready && !this.#closed) this.#events.received(frames)
      })
    } catch (error) {
      this.#end(error as Error)
    }
  }

  send(frames: Frame[]): boolean {
    try {
      return !this.#closed && this.#dealer?.trySend(frames) === true
    } catch {
      return false
    }
  }

  endWith(frames: Frame[]): void {
    if (this.#dealer && this.send(frames)) this.#dealer.linger = LINGER
    this.close()
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#probe?.destroy()
    this.#observer?.close()
    this.#dealer?.close()
  }
}

/** Whether an attempt has failed before a peer accepted its connection. */
function wasUnreachable(reason: NodeJS.ErrnoException | undefined): boolean {
  return reason?.code !== undefined && reason.code !== 'EPROTO'
}

/**
 * Adds a source address to a loopback endpoint. A socket that has connected to itself blocks its port for a
 * minute after it is closed, so the daemon could not start. With a source address, libzmq sets SO_REUSEADDR,
 * and on Linux the port stays free for the daemon.
 */
function withSource(target: string): string {
  const host = process.platform === 'linux' ? LOOPBACK.exec(target)?.[1] : undefined
  return host === undefined ? target : target.replace('//', `//${host}:0;`)
}
