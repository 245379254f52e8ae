import { closeAtThreadEnd } from '../closing/thread-end.ts'
import * as zmq from '../generated/constants.ts'
import { C } from '../index.ts'
import { TIME_SLICE_MS } from '../io/interruptible.ts'
import { writeInt64, writeInteger } from '../io/socket-option-access.ts'
import { eventsOf } from '../io/socket-state.ts'
import { lastErrno } from '../library/errno.ts'
import { AgentFailure, receiveMultipart, sendMultipart } from '../threads/agent-link.ts'
import type { Pointer, PollItem } from '../types.ts'
import type { Engine } from './engine.ts'
import { decodeGossip, type GossipMessage, MAX_MESSAGE_SIZE } from './gossip-codec.ts'
import { GossipRemote, RECONNECT_INTERVAL_MS } from './gossip-remote.ts'
import { GossipServer } from './gossip-server.ts'
import { GossipStore, type Tuple } from './gossip-store.ts'
import { UnversionedValues } from './gossip-unversioned.ts'
import { type AgentSecurityOptions, bindTo, connectTo, setOptions } from './socket-set-up.ts'

/** The maximum number of messages to receive from one socket before serving the next socket. */
const MAX_BATCH_MESSAGES = 256

/**
 * One node of a gossip network. It stores the tuples (keys with their values) that its program and its peers
 * publish. It delivers each new tuple to the program and forwards it to the peers. It ignores anything that
 * is not a gossip message.
 */
export class GossipEngine implements Engine {
  readonly #context: Pointer<'zctx_t'>
  readonly #updates: Pointer
  readonly #store = new GossipStore((tuple, previous) => this.#onChange(tuple, previous))
  readonly #unversioned: UnversionedValues
  readonly #warn: (text: string) => void
  #hasWarnedOfVersion = false
  #server: GossipServer | null = null
  #port = 0
  readonly #remotes: GossipRemote[] = []
  #name = ''
  #verbose = false

  constructor(context: Pointer<'zctx_t'>, updates: Pointer, warn: (text: string) => void) {
    this.#context = context
    this.#updates = updates
    this.#warn = warn
    this.#unversioned = new UnversionedValues(this.#store, warn)
  }

  command(name: string, args: unknown[]): unknown {
    switch (name) {
      case 'bind':
        return this.#bind(args as [string, AgentSecurityOptions])
      case 'connect':
        return this.#connect(args as [string, AgentSecurityOptions])
      case 'publish':
        return this.#store.publish({ key: Buffer.from(String(args[0])), value: Buffer.from(String(args[1])) })
      case 'reply':
        return sendMultipart(this.#updates, args.map(String))
      case 'status':
        return this.#store.size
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
    const router = this.#server?.socket ?? this.#createSocket(zmq.ROUTER, options)
    try {
      const port = bindTo(router, address)
      this.#log(`bound to ${address}`)
      this.#server ??= new GossipServer(router, this.#store, this.#unversioned)
      if (port !== 0) this.#port = port
      return port
    } catch (error) {
      if (!this.#server) this.#close(router)
      throw error
    }
  }

  #connect([address, options]: [string, AgentSecurityOptions]): void {
    const open = () => this.#openDealer(address, options)
    const close = (socket: Pointer) => this.#close(socket)
    this.#remotes.push(new GossipRemote({ store: this.#store, unversioned: this.#unversioned, open, close }))
    this.#log(`connected to ${address}`)
  }

  #openDealer(address: string, options: AgentSecurityOptions): Pointer {
    const socket = this.#createSocket(zmq.DEALER, options)
    try {
      writeInteger(socket, zmq.IMMEDIATE, 1)
      writeInteger(socket, zmq.RECONNECT_IVL, RECONNECT_INTERVAL_MS)
      connectTo(socket, address)
      return socket
    } catch (error) {
      this.#close(socket)
      throw error
    }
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
    for (const option of [zmq.SNDHWM, zmq.RCVHWM]) writeInteger(socket, option, 0)
    writeInt64(socket, zmq.MAXMSGSIZE, BigInt(MAX_MESSAGE_SIZE))
    if (type === zmq.ROUTER) writeInteger(socket, zmq.ROUTER_MANDATORY, 1)
    return socket
  }

  #close(socket: Pointer): void {
    C.zsocket_destroy(this.#context, socket)
  }

  #closeAll(): void {
    for (const each of [this.#server, ...this.#remotes.splice(0)]) if (each) this.#close(each.socket)
    this.#server = null
  }

  /**
   * Warns once if a version reaches 2^53. Peers discard such a version, and assign a lower one from their
   * own clocks. This node may then mistake the peers' later changes for outdated values.
   */
  #checkVersion({ key, version }: Tuple): void {
    if (Number.isSafeInteger(version) || this.#hasWarnedOfVersion) return
    this.#hasWarnedOfVersion = true
    this.#warn(
      `The gossip key ${JSON.stringify(String(key))} has reached the highest version, so nodes may disagree on its value. A node has dated a change in the year 2255 or later. Check the nodes' clocks, and use another key`,
    )
  }

  /**
   * Forwards a change to the peers. The program is notified only if the value has changed, not just its
   * version.
   */
  #onChange(tuple: Tuple, previous: Tuple | undefined): void {
    const { key, value, source } = tuple
    this.#checkVersion(tuple)
    const isNewValue = !previous?.value.equals(value)
    if (isNewValue) {
      this.#log(`${key} = ${value}`)
      sendMultipart(this.#updates, ['DELIVER', key, value])
    }
    this.#server?.forward(tuple, isNewValue)
    for (const each of this.#remotes) if (each !== source) each.forward(tuple, isNewValue)
  }

  work(): boolean {
    while (receiveMultipart(this.#updates));

    const server = this.#server
    let worked =
      server !== null &&
      receiveBatch(server.socket, ([routingId, ...frames]) => {
        const message = decodeFrames(frames)
        if (routingId && message) server.receive(routingId, message)
      })

    for (const remote of this.#remotes) {
      remote.maintain()
      const hasReceived = receiveBatch(remote.socket, (frames) => {
        const message = decodeFrames(frames)
        if (message) remote.receive(message)
      })
      worked ||= hasReceived
    }

    this.#unversioned.release()
    return worked
  }

  pollRequest(): { items: PollItem[]; timeout: number } {
    const sockets = this.#server ? [this.#updates, this.#server.socket] : [this.#updates]
    const items = sockets.map((socket) => ({ socket, fd: 0, events: zmq.POLLIN, revents: 0 }))
    return { items: [...items, ...this.#remotes.map(({ pollItem }) => pollItem)], timeout: TIME_SLICE_MS }
  }
}

function receiveBatch(socket: Pointer, use: (frames: Buffer[]) => void): boolean {
  if (!(eventsOf(socket) & zmq.POLLIN)) return false
  for (let count = 0; count < MAX_BATCH_MESSAGES; count++) {
    const frames = receiveMultipart(socket)
    if (frames === null) return count > 0
    use(frames)
  }
  return true
}

function decodeFrames([frame, ...rest]: Buffer[]): GossipMessage | null {
  return frame && rest.length === 0 ? decodeGossip(frame) : null
}
