import { once } from 'node:events'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer, type TlsOptions } from 'node:tls'
import { Busy } from '../../common/errors.ts'
import { after } from '../../common/timer.ts'
import { outsideCalls } from '../../interface/call-context.ts'
import { isRemote } from '../calling/dial.ts'
import { NO_WORKERS } from '../errors.ts'
import type { TcpLocation } from '../uri.ts'
import type { Access, StreamIndex } from './dispatcher.ts'
import { type Greeting, HANDSHAKE_TIME, Peer } from './peer.ts'

/** A client, and the address of ours that it has used. */
export interface Caller {
  readonly isRemote: boolean
  readonly used: TcpLocation
}

export interface ListenerOptions {
  /** Without it, or for `localhost`: both loopback addresses, because Python tries only the first that the name has. */
  readonly host: string | undefined
  readonly port: number
  readonly tls: TlsOptions | undefined
  readonly timeout: number
  readonly maxMessageSize: number
  readonly maxConnections: number
  /** Checks a client's credentials, and returns what opens its access. Both throw to refuse it. */
  readonly admit: (greeting: Greeting, caller: Caller) => Admission
}

export interface Admission {
  readonly isAnonymous?: boolean
  readonly open: () => Promise<Access>
}

/** Connections that have not shown a key. They do not count as connections, so they cannot keep others out. */
const MOST_ANONYMOUS = 1000
const PORT_ATTEMPTS = 10

/** Accepts the connections of Pyro clients, for a gateway or for callbacks. */
export class Listener {
  readonly #options: ListenerOptions
  readonly #servers: Server[] = []
  /** Also those whose TLS handshake is incomplete. */
  readonly #sockets = new Set<Socket>()
  readonly #peers = new Set<Peer>()
  readonly #anonymous = new Set<Peer>()
  readonly #admitted = new Set<Peer>()
  readonly #streams: StreamIndex = new Map()
  #port = 0
  #emptied: (() => void) | undefined

  private constructor(options: ListenerOptions) {
    this.#options = options
  }

  static async start(options: ListenerOptions): Promise<Listener> {
    for (let attempt = 1; ; attempt++) {
      const listener = new Listener(options)
      try {
        await outsideCalls(() => listener.#listen())
        return listener
      } catch (error) {
        await listener.close(0)
        // A port that is free for IPv4 may be taken for IPv6
        if (codeOf(error) !== 'EADDRINUSE' || options.port !== 0 || attempt === PORT_ATTEMPTS) throw error
      }
    }
  }

  get port(): number {
    return this.#port
  }

  async #listen(): Promise<void> {
    const { host = 'localhost', port } = this.#options
    this.#port = await this.#listenAt(host === 'localhost' ? '127.0.0.1' : host, port)
    if (host !== 'localhost') return
    await this.#listenAt('::1', this.#port).catch((error: unknown) => {
      if (codeOf(error) !== 'EADDRNOTAVAIL' && codeOf(error) !== 'EAFNOSUPPORT') throw error
    })
  }

  async #listenAt(host: string, port: number): Promise<number> {
    const { tls } = this.#options
    const accept = (socket: Socket): void => this.#accept(socket)
    const server = tls
      ? createTlsServer({ handshakeTimeout: HANDSHAKE_TIME, ...tls }, accept)
      : createServer(accept)
    server.on('tlsClientError', (_, socket: Socket) => socket.destroy())
    server.on('connection', (socket: Socket) => {
      this.#sockets.add(socket.setNoDelay().setKeepAlive(true, 30_000))
      socket.on('close', () => this.#sockets.delete(socket))
    })
    await once(server.listen(port, host), 'listening')
    // A connection that cannot be accepted, for lack of descriptors, fails at its client
    this.#servers.push(server.on('error', () => undefined))
    return (server.address() as AddressInfo).port
  }

  #accept(socket: Socket): void {
    const { timeout, maxMessageSize } = this.#options
    // A socket that is reset already has no addresses
    const caller = {
      isRemote: socket.remoteAddress === undefined || isRemote(socket),
      used: { host: socket.localAddress ?? '', port: this.#port },
    }
    const peer: Peer = new Peer(socket, {
      timeout,
      maxMessageSize,
      streams: this.#streams,
      stacks: !caller.isRemote,
      admit: (greeting) => this.#admit(peer, greeting, caller),
      // Not when the socket ends: a client could then leave any number of sessions and one-way calls behind
      finished: () => {
        this.#anonymous.delete(peer)
        this.#admitted.delete(peer)
        this.#peers.delete(peer)
        if (this.#peers.size === 0) this.#emptied?.()
      },
    })
    this.#peers.add(peer)
    if (this.#anonymous.add(peer).size > MOST_ANONYMOUS) this.#anonymous.values().next().value?.destroy()
    if (this.#emptied) peer.destroy()
  }

  async #admit(peer: Peer, greeting: Greeting, caller: Caller): Promise<Access> {
    const { admit, maxConnections } = this.#options
    const { isAnonymous = false, open } = admit(greeting, caller)
    if (isAnonymous) return { ...(await open()), isAnonymous }
    if (this.#admitted.size >= maxConnections)
      throw new Busy(`${NO_WORKERS}: the limit is ${maxConnections} connections (maxConnections)`)
    this.#anonymous.delete(peer)
    this.#admitted.add(peer)
    return open()
  }

  /** Stops accepting, gives calls and streams `grace` milliseconds to finish, and ends all connections. */
  async close(grace: number): Promise<void> {
    const closed = this.#servers.map((each) => new Promise((resolve) => each.close(resolve)))
    let timer: NodeJS.Timeout | undefined
    await new Promise<void>((resolve) => {
      this.#emptied = resolve
      timer = after(this.#peers.size === 0 ? 0 : grace, resolve)
      for (const each of this.#peers) each.drain()
    })
    clearTimeout(timer)
    for (const each of [...this.#peers, ...this.#sockets]) each.destroy()
    await Promise.all(closed)
  }
}

const codeOf = (error: unknown): unknown => (error as { code?: unknown }).code
