import * as zmq from '../generated/constants.ts'
import { C } from '../index.ts'
import { eventsOf } from '../io/socket-state.ts'
import { lastErrno } from '../library/errno.ts'
import { AgentFailure, receiveAll, sendAll } from '../threads/agent-link.ts'
import { closeAtThreadEnd } from '../threads/thread-end.ts'
import type { Pointer, PollItem } from '../types.ts'
import type { Engine } from './engine.ts'
import { decodeGossip, encodeGossip, type GossipMessage, LARGEST_VALUE, LONGEST_KEY } from './gossip-codec.ts'
import { bindTo, connectTo, type Security, setOptions } from './socket-set-up.ts'

/** The interval between pings to a server, in milliseconds. A native server forgets silent clients. */
const PING_INTERVAL = 500
/** The maximum number of messages to receive from one socket before serving the next socket. */
const TURN = 256
/** The size of a PUBLISH with the longest key and the largest value. */
const LARGEST_MESSAGE = LARGEST_VALUE + LONGEST_KEY + 13

interface Tuple {
  key: Buffer
  value: Buffer
}

/**
 * One node of a gossip network. It stores the tuples that its program and its peers publish. It delivers each
 * new tuple to the program and forwards it to the peers. It ignores anything that is not a gossip message.
 */
export class GossipEngine implements Engine {
  readonly #context: Pointer<'zctx_t'>
  readonly #news: Pointer
  /** The tuples, indexed by the bytes of their keys. */
  readonly #tuples = new Map<string, Tuple>()
  #router: Pointer | null = null
  #port = 0
  /** Peers that have connected to us and said HELLO. */
  readonly #clients = new Map<string, Buffer>()
  readonly #remotes: Pointer[] = []
  #pinged = performance.now()
  #name = ''
  #verbose = false

  constructor(context: Pointer<'zctx_t'>, news: Pointer) {
    this.#context = context
    this.#news = news
  }

  command(name: string, args: unknown[]): unknown {
    switch (name) {
      case 'bind':
        return this.#bind(args as [string, Security])
      case 'connect':
        return this.#connect(args as [string, Security])
      case 'publish':
        return this.#accept(Buffer.from(String(args[0])), Buffer.from(String(args[1])), null)
      case 'status':
        return this.#tuples.size
      case 'port':
        return this.#port
      case 'name':
        this.#name = String(args[0])
        return null
      case 'verbose':
        this.#verbose = true
        return null
      case 'end':
        return this.#end()
    }
    throw new Error(`unknown command ${name}`)
  }

  #bind([address, options]: [string, Security]): number {
    const router = this.#router ?? this.#create(zmq.ROUTER, options)
    try {
      const port = bindTo(router, address)
      this.#log(`bound to ${address}`)
      this.#router = router
      if (port !== 0) this.#port = port
      return port
    } catch (error) {
      if (router !== this.#router) this.#close(router)
      throw error
    }
  }

  #connect([address, options]: [string, Security]): void {
    const remote = this.#create(zmq.DEALER, options)
    try {
      connectTo(remote, address)
    } catch (error) {
      this.#close(remote)
      throw error
    }
    this.#remotes.push(remote)
    this.#log(`connected to ${address}`)
    this.#introduce(remote)
  }

  #log(text: string): void {
    if (this.#verbose) C.zsys_info('%s', `${this.#name}: ${text}`)
  }

  /** Creates a socket without high-water marks, because an agent must never block. */
  #create(type: number, options: Security): Pointer {
    const socket: Pointer | null = C.zsocket_new(this.#context, type)
    if (!socket) throw new AgentFailure(lastErrno(), 'zmq_socket')
    closeAtThreadEnd(socket)
    try {
      setOptions(socket, options)
    } catch (error) {
      this.#close(socket)
      throw error
    }
    for (const option of [zmq.SNDHWM, zmq.RCVHWM]) C.zmq_setsockopt(socket, option, new Uint8Array(4), 4)
    const most = new Uint8Array(BigInt64Array.of(BigInt(LARGEST_MESSAGE)).buffer)
    C.zmq_setsockopt(socket, zmq.MAXMSGSIZE, most, most.length)
    if (type === zmq.ROUTER)
      C.zmq_setsockopt(socket, zmq.ROUTER_MANDATORY, new Uint8Array(Int32Array.of(1).buffer), 4)
    return socket
  }

  #close(socket: Pointer | null): void {
    if (socket) C.zsocket_destroy(this.#context, socket)
  }

  #end(): void {
    for (const each of [this.#router, ...this.#remotes]) this.#close(each)
    this.#router = null
    this.#remotes.length = 0
  }

  /** Sends HELLO, to which the peer replies with all its tuples, and then sends all tuples of this node. */
  #introduce(remote: Pointer): void {
    sendAll(remote, [encodeGossip({ type: 'HELLO' })])
    for (const { key, value } of this.#tuples.values())
      sendAll(remote, [encodeGossip({ type: 'PUBLISH', key, value })])
  }

  /**
   * Stores, delivers and forwards a new tuple. A known tuple is ignored, so that it does not circulate
   * forever. The tuple is not sent back to its source: two nodes that change a key at the same time would
   * exchange their values forever.
   */
  #accept(key: Buffer, value: Buffer, from: Buffer | Pointer | null): void {
    const name = key.toString('latin1')
    if (this.#tuples.get(name)?.value.equals(value)) return
    this.#tuples.set(name, { key, value })
    this.#log(`${key} = ${value}`)
    sendAll(this.#news, ['DELIVER', key, value])
    const frame = encodeGossip({ type: 'PUBLISH', key, value })
    const source = Buffer.isBuffer(from) ? from.toString('latin1') : from
    for (const [id, client] of this.#clients) if (id !== source) this.#tell(client, frame)
    for (const remote of this.#remotes) if (remote !== source) sendAll(remote, [frame])
  }

  /** Sends a frame to a client, and forgets the client if it has disconnected. */
  #tell(client: Buffer, frame: Buffer): void {
    if (this.#router && !sendAll(this.#router, [client, frame]))
      this.#clients.delete(client.toString('latin1'))
  }

  work(): boolean {
    this.#ping()
    while (receiveAll(this.#news));
    const fromClients = this.#router !== null && this.#take(this.#router, (frames) => this.#heard(frames))
    let worked = fromClients
    for (const remote of this.#remotes)
      if (this.#take(remote, (frames) => this.#answered(remote, frames))) worked = true
    return worked
  }

  #take(socket: Pointer, use: (frames: Buffer[]) => void): boolean {
    if (!(eventsOf(socket) & zmq.POLLIN)) return false
    for (let count = 0; count < TURN; count++) {
      const frames = receiveAll(socket)
      if (frames === null) return count > 0
      use(frames)
    }
    return true
  }

  /** Handles a message from a client. */
  #heard([client, frame, ...rest]: Buffer[]): void {
    const message = frame && rest.length === 0 ? decodeGossip(frame) : null
    if (!client || !message) return
    const name = client.toString('latin1')
    if (message.type === 'HELLO') this.#welcome(name, client)
    else if (!this.#clients.has(name)) this.#reply(client, { type: 'INVALID' })
    else if (message.type === 'PUBLISH') this.#accept(message.key, message.value, client)
    else this.#reply(client, { type: message.type === 'PING' ? 'PONG' : 'INVALID' })
  }

  #welcome(name: string, client: Buffer): void {
    this.#clients.set(name, client)
    for (const { key, value } of this.#tuples.values())
      this.#tell(client, encodeGossip({ type: 'PUBLISH', key, value }))
  }

  #reply(client: Buffer, message: GossipMessage): void {
    this.#tell(client, encodeGossip(message))
  }

  /** Handles a message from a server. A server that has restarted or forgotten this node replies INVALID. */
  #answered(remote: Pointer, [frame, ...rest]: Buffer[]): void {
    const message = frame && rest.length === 0 ? decodeGossip(frame) : null
    if (message?.type === 'PUBLISH') this.#accept(message.key, message.value, remote)
    else if (message?.type === 'INVALID') this.#introduce(remote)
  }

  #ping(): void {
    if (performance.now() - this.#pinged < PING_INTERVAL) return
    this.#pinged = performance.now()
    for (const remote of this.#remotes) sendAll(remote, [encodeGossip({ type: 'PING' })])
  }

  interests(): { items: PollItem[]; most: number } {
    const sockets = [this.#news, ...this.#remotes]
    if (this.#router) sockets.push(this.#router)
    const items = sockets.map((socket) => ({ socket, fd: 0, events: zmq.POLLIN, revents: 0 }))
    return { items, most: PING_INTERVAL }
  }
}
