import { setTimeout as sleep } from 'node:timers/promises'
import type { Event, Socket } from '../index.ts'
import { interruption } from './ending.ts'
import { printNotice } from './output.ts'
import { Failure } from './problems.ts'
import { timeoutFailure } from './timeout.ts'

const HANDSHAKE_FAILED_MESSAGE =
  'a connection was made, but the handshake failed; check --server-key, --certificate and the types of the sockets'

interface PeersOptions {
  /** Whether the socket binds nothing and connects to exactly one endpoint. */
  hasSinglePeer: boolean
  verbose: boolean
}

/** The ZAP status of a temporary failure (RFC 27). libzmq does not retry after any other failure status. */
const ZAP_TEMPORARY_FAILURE = 300

/** Tracks the peers of a socket through its events. */
export class Peers {
  #hasConnected = false
  #handshakeCount = 0
  #disconnectCount = 0
  /** The endpoints that the socket has connected to. */
  readonly #outgoing = new Set<string>()
  #refusalMessage: string | null = null
  #isRefused = false
  #hasGivenUp = false
  #wake: () => void = () => undefined

  /** Resolves once the socket is closed and has nothing left to send. */
  readonly ended: Promise<void>

  /**
   * Starts tracking. If the socket has only one peer and that peer rejects it, the socket is closed, because
   * libzmq would not reconnect.
   */
  constructor(socket: Socket, { hasSinglePeer, verbose }: PeersOptions) {
    const { events } = socket
    this.ended = new Promise((resolve) => events.on('end', () => resolve()))
    events.on('handshake', () => this.#onHandshake())
    events.on('disconnect', () => this.#disconnectCount++)
    events.on('connect', ({ address }) => this.#outgoing.add(address))
    for (const type of ['connect', 'accept'] as const)
      events.on(type, () => {
        this.#hasConnected = true
      })
    events.on('handshake:error:protocol', ({ error, address }) => this.#recordRefusal(error.message, address))
    events.on('handshake:error:auth', ({ error, address }) => {
      this.#recordRefusal(error.message, error.status === ZAP_TEMPORARY_FAILURE ? null : address)
      if (hasSinglePeer && error.status !== ZAP_TEMPORARY_FAILURE) this.#giveUp(socket)
    })
    if (verbose) logEvents(socket)
  }

  /** Waits until at least `min` peers have completed their handshake. */
  async waitFor(min: number, timeout: number | undefined): Promise<void> {
    const deadline = timeout === undefined ? null : sleep(timeout, 'late', { ref: false })
    while (this.#handshakeCount < min) {
      interruption.throwIfAborted()
      this.throwIfRejected()
      const change = new Promise<void>((resolve) => {
        this.#wake = resolve
        interruption.addEventListener('abort', () => resolve(), { once: true })
      })
      if ((await Promise.race(deadline ? [change, deadline] : [change])) === 'late')
        throw this.#createTimeoutError(min)
    }
  }

  /** Throws if the only peer has rejected this socket. */
  throwIfRejected(): void {
    if (this.#hasGivenUp) throw new Failure(this.reason)
  }

  /** Whether a server has rejected this socket. libzmq drops the messages queued for that server. */
  get isRefused(): boolean {
    return this.#isRefused
  }

  /** The likely reason why an operation has stalled. */
  get reason(): string {
    if (this.#refusalMessage !== null) return `the connection was refused: ${this.#refusalMessage}`
    if (this.#handshakeCount > 0)
      return this.#disconnectCount < this.#handshakeCount
        ? 'a peer is connected, but too slow'
        : 'the peer has disconnected'
    return this.#hasConnected ? HANDSHAKE_FAILED_MESSAGE : 'no peer was connected'
  }

  #createTimeoutError(min: number): Failure {
    return timeoutFailure(min > 1 ? `${this.#handshakeCount} of ${min} peers connected` : this.reason)
  }

  #onHandshake(): void {
    this.#handshakeCount++
    this.#wake()
  }

  #recordRefusal(message: string, address: string | null): void {
    this.#refusalMessage ??= message
    if (address !== null && this.#outgoing.has(address)) this.#isRefused = true
  }

  #giveUp(socket: Socket): void {
    this.#hasGivenUp = true
    if (!socket.closed) {
      socket.linger = 0
      socket.close()
    }
    this.#wake()
  }
}

const LOGGED_EVENTS: Event['type'][] = [
  'accept',
  'connect',
  'connect:retry',
  'disconnect',
  'handshake',
  'handshake:error:auth',
  'handshake:error:protocol',
  'handshake:error:other',
]

function logEvents({ events }: Socket): void {
  for (const type of LOGGED_EVENTS) events.on(type, (event) => printNotice(describeEvent(event)))
}

/** Formats an event as one line. */
export function describeEvent(event: Event): string {
  const { type, address, interval, error } = { address: '', interval: undefined, error: undefined, ...event }
  const detail =
    error === undefined ? (interval === undefined ? '' : `again in ${interval} ms`) : error.message
  return [type, address, detail].filter((each) => each !== '').join(' ')
}
