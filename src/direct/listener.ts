import { constants } from 'node:os'
import { clearTimeout, setTimeout } from '../common/timers.ts'
import { Connection, type ConnectionLimits } from './connection.ts'
import type { NativeSocket, Reactor } from './reactor.ts'
import { ROUTER } from './zmtp/handshake.ts'

/** The maximum number of connections accepted before yielding to the existing ones. */
const MAX_ACCEPT_BATCH = 256
/**
 * The pause in milliseconds after accepting has failed, for example for lack of descriptors. The listener
 * stays readable after such an error, so without a pause it would cause a busy loop.
 */
const ERROR_DELAY_MS = 50

/**
 * Whether an accept(2) error affects only one connection, so that the next connection can be accepted at
 * once. Errors that Node has no constant for are given by their numbers on Linux.
 */
export function isPerConnectionError(errno: number): boolean {
  const { ECONNABORTED, EINTR, EPROTO, ENETDOWN, ENOPROTOOPT, EHOSTUNREACH, EOPNOTSUPP, ENETUNREACH } =
    constants.errno
  const ENONET = 64
  const EHOSTDOWN = 112
  const networkErrors = [ENETDOWN, ENETUNREACH, ENONET, EHOSTDOWN, EHOSTUNREACH]
  return [ECONNABORTED, EINTR, EPROTO, ENOPROTOOPT, EOPNOTSUPP, ...networkErrors].includes(errno)
}

/** A direct socket that accepts connections. */
export class Listener {
  /** The endpoint that it listens on, with the actual port. */
  readonly address: string
  readonly #reactor: Reactor
  readonly #socket: NativeSocket
  readonly #limits: ConnectionLimits
  #onConnection: ((connection: Connection) => void) | null = null
  #unwatch: (() => void) | null = null
  #timer: NodeJS.Timeout | undefined
  #closed = false

  /** Takes ownership of the socket. */
  constructor(reactor: Reactor, socket: NativeSocket, address: string, limits: ConnectionLimits) {
    this.address = address
    this.#reactor = reactor
    this.#socket = socket
    this.#limits = limits
  }

  /** Starts accepting. The callback takes ownership of each connection. */
  serve(onConnection: (connection: Connection) => void): void {
    this.#onConnection = onConnection
    // Schedule a first accept, because the addon's thread may already have accepted connections
    this.#pause(0)
    this.#watch()
  }

  #watch(): void {
    this.#unwatch ??= this.#reactor.watch(this.#socket, () => this.#acceptBatch())
  }

  #stopWatching(): void {
    clearTimeout(this.#timer)
    this.#unwatch?.()
    this.#unwatch = null
  }

  #pause(time: number): void {
    this.#stopWatching()
    this.#timer = setTimeout(() => {
      this.#watch()
      this.#acceptBatch()
    }, time)
  }

  #acceptBatch(): void {
    const outcome = this.#accept(MAX_ACCEPT_BATCH)
    if (outcome !== 'done' && !this.#closed) this.#pause(outcome === 'more' ? 0 : ERROR_DELAY_MS)
  }

  #accept(maxCount: number): 'done' | 'more' | 'failed' {
    for (let count = 0; count < maxCount && !this.#closed; count++) {
      const socket = this.#reactor.native.accept(this.#socket)
      if (socket === -constants.errno.EAGAIN) return 'done'
      if (typeof socket !== 'number')
        this.#onConnection?.(new Connection(this.#reactor, socket, ROUTER, this.#limits))
      else if (!isPerConnectionError(-socket)) return 'failed'
    }
    return 'more'
  }

  /**
   * Accepts all pending connections, because their peers may have sent messages, and then closes the
   * listener.
   */
  finish(): void {
    if (this.#onConnection) this.#accept(64 * MAX_ACCEPT_BATCH)
    this.close()
  }

  /** Stops listening. Connections that were accepted stay open. Calling it again does nothing. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#stopWatching()
    this.#reactor.native.close(this.#socket, 0)
  }
}
