import { setTimeout as sleep } from 'node:timers/promises'
import type { Event, Socket } from '../index.ts'
import { interruption } from './ending.ts'
import { note } from './output.ts'
import { Failure } from './problems.ts'

const DISAGREED =
  'a connection was made, but the handshake failed; check --server-key, --certificate and the types of the sockets'

interface PeersOptions {
  /** Whether the socket binds nothing and connects to exactly one endpoint. */
  isOnly: boolean
  verbose: boolean
}

/** The ZAP status of a temporary failure (RFC 27). libzmq does not retry after any other failure status. */
const TEMPORARY = 300

/** Tracks the peers of a socket through its events. */
export class Peers {
  #reached = false
  #arrived = 0
  #gone = 0
  /** The endpoints that the socket has connected to. */
  readonly #outgoing = new Set<string>()
  #refused: string | null = null
  #isRefused = false
  #isHopeless = false
  #wake: () => void = () => undefined

  /** Resolves once the socket is closed and has nothing left to send. */
  readonly ended: Promise<void>

  /** Closes the socket if its only peer rejects it, because libzmq does not retry. */
  constructor(socket: Socket, { isOnly, verbose }: PeersOptions) {
    const { events } = socket
    this.ended = new Promise((resolve) => events.on('end', () => resolve()))
    events.on('handshake', () => this.#add())
    events.on('disconnect', () => this.#gone++)
    events.on('connect', ({ address }) => this.#outgoing.add(address))
    for (const type of ['connect', 'accept'] as const)
      events.on(type, () => {
        this.#reached = true
      })
    events.on('handshake:error:protocol', ({ error, address }) => this.#refuse(error.message, address))
    events.on('handshake:error:auth', ({ error, address }) => {
      this.#refuse(error.message, error.status === TEMPORARY ? null : address)
      if (isOnly && error.status !== TEMPORARY) this.#giveUp(socket)
    })
    if (verbose) tellAll(socket)
  }

  /** Waits until at least `min` peers have completed their handshake. */
  async arrived(least: number, timeout: number | undefined): Promise<void> {
    const late = timeout === undefined ? null : sleep(timeout, 'late', { ref: false })
    while (this.#arrived < least) {
      interruption.throwIfAborted()
      this.check()
      const change = new Promise<void>((resolve) => {
        this.#wake = resolve
        interruption.addEventListener('abort', () => resolve(), { once: true })
      })
      if ((await Promise.race(late ? [change, late] : [change])) === 'late') throw this.#absent(least)
    }
  }

  /** Throws if the only peer has rejected this socket. */
  check(): void {
    if (this.#isHopeless) throw new Failure(this.reason)
  }

  /** Whether a server has rejected this socket. libzmq drops the messages queued for that server. */
  get isRefused(): boolean {
    return this.#isRefused
  }

  /** The likely reason why an operation has stalled. */
  get reason(): string {
    if (this.#refused !== null) return `the connection was refused: ${this.#refused}`
    if (this.#arrived > 0)
      return this.#gone < this.#arrived ? 'a peer is connected, but too slow' : 'the peer has disconnected'
    return this.#reached ? DISAGREED : 'no peer was connected'
  }

  #absent(least: number): Failure {
    const missing = least > 1 ? `: ${this.#arrived} of ${least} peers connected` : `: ${this.reason}`
    return new Failure(`timed out${missing}`)
  }

  #add(): void {
    this.#arrived++
    this.#wake()
  }

  #refuse(message: string, address: string | null): void {
    this.#refused ??= message
    if (address !== null && this.#outgoing.has(address)) this.#isRefused = true
  }

  #giveUp(socket: Socket): void {
    this.#isHopeless = true
    if (!socket.closed) {
      socket.linger = 0
      socket.close()
    }
    this.#wake()
  }
}

const TOLD: Event['type'][] = [
  'accept',
  'connect',
  'connect:retry',
  'disconnect',
  'handshake',
  'handshake:error:auth',
  'handshake:error:protocol',
  'handshake:error:other',
]

function tellAll({ events }: Socket): void {
  for (const type of TOLD) events.on(type, (event) => note(describedEvent(event)))
}

/** Formats an event as one line. */
export function describedEvent(event: Event): string {
  const { type, address, interval, error } = { address: '', interval: undefined, error: undefined, ...event }
  const more = error === undefined ? (interval === undefined ? '' : `again in ${interval} ms`) : error.message
  return [type, address, more].filter((each) => each !== '').join(' ')
}
