import { constants } from 'node:os'
import { clearTimeout, setTimeout } from '../common/timers.ts'
import { Connection, type ConnectionLimits } from './connection.ts'
import type { NativeSocket, Reactor } from './reactor.ts'
import { ROUTER } from './zmtp/handshake.ts'

/** The number of peers that are accepted before connected ones have their turn. */
const AT_ONCE = 256
/** Milliseconds to wait after an error, such as a lack of descriptors. The listener stays readable, so watching it would take all CPU time. */
const PAUSE = 50

/** Whether an error of accept(2) is about one connection, so that the next one can be accepted at once. Linux has these numbers. */
export function isOfOnePeer(errno: number): boolean {
  const { ECONNABORTED, EINTR, EPROTO, ENETDOWN, ENOPROTOOPT, EHOSTUNREACH, EOPNOTSUPP, ENETUNREACH } =
    constants.errno
  const [ENONET, EHOSTDOWN] = [64, 112]
  const ofNetwork = [ENETDOWN, ENETUNREACH, ENONET, EHOSTDOWN, EHOSTUNREACH]
  return [ECONNABORTED, EINTR, EPROTO, ENOPROTOOPT, EOPNOTSUPP, ...ofNetwork].includes(errno)
}

/** A direct socket that accepts connections. */
export class Listener {
  /** Where it listens, with the actual port. */
  readonly address: string
  readonly #reactor: Reactor
  readonly #socket: NativeSocket
  readonly #limits: ConnectionLimits
  #accepted: ((connection: Connection) => void) | null = null
  #unwatch: (() => void) | null = null
  #timer: NodeJS.Timeout | undefined
  #closed = false

  /** Takes the socket. */
  constructor(reactor: Reactor, socket: NativeSocket, address: string, limits: ConnectionLimits) {
    this.address = address
    this.#reactor = reactor
    this.#socket = socket
    this.#limits = limits
  }

  /** Begins to accept. The function takes each connection. */
  serve(accepted: (connection: Connection) => void): void {
    this.#accepted = accepted
    // The addon's thread may have accepted some already
    this.#pause(0)
    this.#watch()
  }

  #watch(): void {
    this.#unwatch ??= this.#reactor.watch(this.#socket, () => this.#acceptSome())
  }

  #stop(): void {
    clearTimeout(this.#timer)
    this.#unwatch?.()
    this.#unwatch = null
  }

  #pause(time: number): void {
    this.#stop()
    this.#timer = setTimeout(() => {
      this.#watch()
      this.#acceptSome()
    }, time)
  }

  #acceptSome(): void {
    const outcome = this.#accept(AT_ONCE)
    if (outcome !== 'done' && !this.#closed) this.#pause(outcome === 'more' ? 0 : PAUSE)
  }

  #accept(most: number): 'done' | 'more' | 'failed' {
    for (let count = 0; count < most && !this.#closed; count++) {
      const socket = this.#reactor.native.accept(this.#socket)
      if (socket === -constants.errno.EAGAIN) return 'done'
      if (typeof socket !== 'number')
        this.#accepted?.(new Connection(this.#reactor, socket, ROUTER, this.#limits))
      else if (!isOfOnePeer(-socket)) return 'failed'
    }
    return 'more'
  }

  /** Accepts the peers that have connected already, because they may have sent messages, and closes. */
  finish(): void {
    if (this.#accepted) this.#accept(64 * AT_ONCE)
    this.close()
  }

  /** Stops listening. Connections that were accepted stay open. Calling it again does nothing. */
  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.#stop()
    this.#reactor.native.close(this.#socket, 0)
  }
}
