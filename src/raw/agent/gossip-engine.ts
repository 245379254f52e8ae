import * as zmq from '../generated/constants.ts'
import { C } from '../index.ts'
import { eventsOf } from '../io/socket-state.ts'
import { lastErrno } from '../library/errno.ts'
import { AgentFailure, receiveMultipart, sendMultipart } from '../threads/agent-link.ts'
import { closeAtThreadEnd } from '../threads/thread-end.ts'
import type { Pointer, PollItem } from '../types.ts'
import type { Engine } from './engine.ts'
import {
  decodeGossip,
  encodeGossip,
  type GossipMessage,
  MAX_KEY_SIZE,
  MAX_VALUE_SIZE,
} from './gossip-codec.ts'
import { type AgentSecurityOptions, bindTo, connectTo, setOptions } from './socket-set-up.ts'

/**
 * The interval between pings to a server, in milliseconds. They are needed because CZMQ's own gossip server
 * drops clients that send nothing.
 */
const PING_INTERVAL_MS = 500
/** The maximum number of messages to receive from one socket before serving the next socket. */
const MAX_BATCH_MESSAGES = 256
/** The size of a PUBLISH with the longest key and the largest value. */
const MAX_MESSAGE_SIZE = MAX_VALUE_SIZE + MAX_KEY_SIZE + 13

interface Tuple {
  key: Buffer
  value: Buffer
}

/**
 * One node of a gossip network. It stores the tuples (keys with their values) that its program and its peers
 * publish. It delivers each new tuple to the program and forwards it to the peers. It ignores anything that
 * is not a gossip message.
 */
export class GossipEngine implements Engine {
  readonly #context: Pointer<'zctx_t'>
  readonly #updates: Pointer
  /** The tuples, indexed by the bytes of their keys. */
  readonly #tuples = new Map<string, Tuple>()
  #router: Pointer | null = null
  #port = 0
  /** Peers that have connected to this node and sent HELLO. */
  readonly #clients = new Map<string, Buffer>()
  readonly #remotes: Pointer[] = []
  #lastPingTime = performance.now()
  #name = ''
  #verbose = false

  constructor(context: Pointer<'zctx_t'>, updates: Pointer) {
    this.#context = context
    this.#updates = updates
  }

  command(name: string, args: unknown[]): unknown {
    switch (name) {
      case 'bind':
        return this.#bind(args as [string, AgentSecurityOptions])
      case 'connect':
        return this.#connect(args as [string, AgentSecurityOptions])
      case 'publish':
        return this.#acceptTuple(Buffer.from(String(args[0])), Buffer.from(String(args[1])), null)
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
        return this.#closeAll()
    }
    throw new Error(`unknown command ${name}`)
  }

  #bind([address, options]: [string, AgentSecurityOptions]): number {
    const router = this.#router ?? this.#createSocket(zmq.ROUTER, options)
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

  #connect([address, options]: [string, AgentSecurityOptions]): void {
    const remote = this.#createSocket(zmq.DEALER, options)
    try {
      connectTo(remote, address)
    } catch (error) {
      this.#close(remote)
      throw error
    }
    this.#remotes.push(remote)
    this.#log(`connected to ${address}`)
    this.#sendHello(remote)
  }

  #log(text: string): void {
    if (this.#verbose) C.zsys_info('%s', `${this.#name}: ${text}`)
  }

  /** Creates a socket without high-water marks, so that sending never blocks this thread. */
  #createSocket(type: number, options: AgentSecurityOptions): Pointer {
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
    const limit = new Uint8Array(BigInt64Array.of(BigInt(MAX_MESSAGE_SIZE)).buffer)
    C.zmq_setsockopt(socket, zmq.MAXMSGSIZE, limit, limit.length)
    if (type === zmq.ROUTER)
      C.zmq_setsockopt(socket, zmq.ROUTER_MANDATORY, new Uint8Array(Int32Array.of(1).buffer), 4)
    return socket
  }

  #close(socket: Pointer | null): void {
    if (socket) C.zsocket_destroy(this.#context, socket)
  }

  #closeAll(): void {
    for (const each of [this.#router, ...this.#remotes]) this.#close(each)
    this.#router = null
    this.#remotes.length = 0
  }

  /** Sends HELLO, to which the peer replies with all its tuples, and then sends all tuples of this node. */
  #sendHello(remote: Pointer): void {
    sendMultipart(remote, [encodeGossip({ type: 'HELLO' })])
    for (const { key, value } of this.#tuples.values())
      sendMultipart(remote, [encodeGossip({ type: 'PUBLISH', key, value })])
  }

  /**
   * Stores a new tuple, delivers it to the program, and forwards it to the peers. A known tuple is ignored,
   * so that it does not circulate forever. The tuple is not sent back to the peer that it came from.
   * Otherwise two nodes that change a key at the same time would swap their values forever.
   */
  #acceptTuple(key: Buffer, value: Buffer, from: Buffer | Pointer | null): void {
    const name = key.toString('latin1')
    if (this.#tuples.get(name)?.value.equals(value)) return
    this.#tuples.set(name, { key, value })
    this.#log(`${key} = ${value}`)
    sendMultipart(this.#updates, ['DELIVER', key, value])
    const frame = encodeGossip({ type: 'PUBLISH', key, value })
    const source = Buffer.isBuffer(from) ? from.toString('latin1') : from
    for (const [id, client] of this.#clients) if (id !== source) this.#sendToClient(client, frame)
    for (const remote of this.#remotes) if (remote !== source) sendMultipart(remote, [frame])
  }

  /** Sends a frame to a client, and forgets the client if it has disconnected. */
  #sendToClient(client: Buffer, frame: Buffer): void {
    if (this.#router && !sendMultipart(this.#router, [client, frame]))
      this.#clients.delete(client.toString('latin1'))
  }

  work(): boolean {
    this.#ping()
    while (receiveMultipart(this.#updates));
    const fromClients =
      this.#router !== null && this.#receiveBatch(this.#router, (frames) => this.#onClientMessage(frames))
    let worked = fromClients
    for (const remote of this.#remotes)
      if (this.#receiveBatch(remote, (frames) => this.#onServerMessage(remote, frames))) worked = true
    return worked
  }

  #receiveBatch(socket: Pointer, use: (frames: Buffer[]) => void): boolean {
    if (!(eventsOf(socket) & zmq.POLLIN)) return false
    for (let count = 0; count < MAX_BATCH_MESSAGES; count++) {
      const frames = receiveMultipart(socket)
      if (frames === null) return count > 0
      use(frames)
    }
    return true
  }

  #onClientMessage([client, frame, ...rest]: Buffer[]): void {
    const message = frame && rest.length === 0 ? decodeGossip(frame) : null
    if (!client || !message) return
    const name = client.toString('latin1')
    if (message.type === 'HELLO') this.#registerClient(name, client)
    else if (!this.#clients.has(name)) this.#reply(client, { type: 'INVALID' })
    else if (message.type === 'PUBLISH') this.#acceptTuple(message.key, message.value, client)
    else this.#reply(client, { type: message.type === 'PING' ? 'PONG' : 'INVALID' })
  }

  #registerClient(name: string, client: Buffer): void {
    this.#clients.set(name, client)
    for (const { key, value } of this.#tuples.values())
      this.#sendToClient(client, encodeGossip({ type: 'PUBLISH', key, value }))
  }

  #reply(client: Buffer, message: GossipMessage): void {
    this.#sendToClient(client, encodeGossip(message))
  }

  /** Handles a message from a server. A server that has restarted or forgotten this node replies INVALID. */
  #onServerMessage(remote: Pointer, [frame, ...rest]: Buffer[]): void {
    const message = frame && rest.length === 0 ? decodeGossip(frame) : null
    if (message?.type === 'PUBLISH') this.#acceptTuple(message.key, message.value, remote)
    else if (message?.type === 'INVALID') this.#sendHello(remote)
  }

  #ping(): void {
    if (performance.now() - this.#lastPingTime < PING_INTERVAL_MS) return
    this.#lastPingTime = performance.now()
    for (const remote of this.#remotes) sendMultipart(remote, [encodeGossip({ type: 'PING' })])
  }

  pollRequest(): { items: PollItem[]; timeout: number } {
    const sockets = [this.#updates, ...this.#remotes]
    if (this.#router) sockets.push(this.#router)
    const items = sockets.map((socket) => ({ socket, fd: 0, events: zmq.POLLIN, revents: 0 }))
    return { items, timeout: PING_INTERVAL_MS }
  }
}
