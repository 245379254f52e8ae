import { randomInt } from 'node:crypto'
import { addressed, type Frame } from '../../protocol/messages.ts'
import { heartbeatOptions } from '../heartbeat.ts'
import {
  type FlushMarker,
  LINGER,
  largestFrame,
  type Received,
  ServerSocket,
  type ServerSocketOptions,
} from '../server-socket.ts'
import { ROUTER, VERSION_SIZE } from '../zmtp/handshake.ts'
import { acceptFrom } from './accept.ts'
import { Connection } from './connection.ts'
import { type Endpoint, formatEndpoint } from './endpoint.ts'
import type { NativeSocket, Reactor } from './native.ts'

/** A daemon's direct sockets. Like a ROUTER, it puts the routing id of the peer before each message. */
export class DirectServerSocket extends ServerSocket {
  readonly #reactor: Reactor
  readonly #listeners: NativeSocket[]
  readonly #largest: number
  /** All of them, also during their handshake. */
  readonly #connections = new Set<Connection>()
  readonly #routes = new Map<string | number, Connection>()
  readonly #onClose: (() => void)[] = []
  #lastId = randomInt(2 ** 30)

  private constructor(reactor: Reactor, listeners: Map<NativeSocket, string>, largest: number) {
    super([...listeners.values()], null)
    this.#reactor = reactor
    this.#listeners = [...listeners.keys()]
    this.#largest = largest
  }

  /** Listens at all endpoints, or at none: then it returns null. */
  static listen(
    reactor: Reactor,
    endpoints: readonly Endpoint[],
    options: ServerSocketOptions,
  ): DirectServerSocket | null {
    const { native, notifier } = reactor
    const settings = { linger: LINGER, awaited: VERSION_SIZE, ...heartbeatOptions(options.heartbeat) }
    const listeners = new Map<NativeSocket, string>()
    for (const endpoint of endpoints) {
      const listener = native.listen(notifier, endpoint.host, endpoint.port, ROUTER.opening, settings)
      if (typeof listener === 'number') {
        for (const each of listeners.keys()) native.close(each, 0)
        return null
      }
      listeners.set(listener, formatEndpoint({ ...endpoint, port: native.port(listener) }))
    }
    return new DirectServerSocket(reactor, listeners, largestFrame(options))
  }

  serve(received: Received): Promise<void> {
    for (const listener of this.#listeners)
      this.#onClose.push(acceptFrom(this.#reactor, listener, (socket) => this.#open(socket, received)))
    return new Promise((resolve) => this.#onClose.push(resolve))
  }

  #open(socket: NativeSocket, received: Received): void {
    let id: Buffer | null = null
    const connection: Connection = new Connection(this.#reactor, socket, {
      role: ROUTER,
      largest: this.#largest,
      ready: (identity) => {
        id = this.#addRoute(connection, identity)
        if (id && this.needsPeers) this.peers.set(id, this.#reactor.native.peer(socket))
      },
      received: (messages) => {
        const sender = id
        if (sender) received(messages.map((frames) => ({ frames: withSender(sender, frames), key: null })))
      },
      ended: () => {
        this.#connections.delete(connection)
        if (id) this.#routes.delete(keyOf(id))
      },
    })
    this.#connections.add(connection)
    connection.receive()
  }

  /** Returns the routing id. If another peer has it, the new one is disconnected. */
  #addRoute(connection: Connection, identity: string): Buffer | null {
    const id = identity === '' ? this.#newId() : Buffer.from(identity, 'latin1')
    if (this.#routes.has(keyOf(id))) {
      this.#connections.delete(connection)
      connection.close()
      return null
    }
    this.#routes.set(keyOf(id), connection)
    return id
  }

  /** In libzmq's form: a zero, and a number of four bytes. */
  #newId(): Buffer {
    do this.#lastId = (this.#lastId + 1) >>> 0
    while (this.#routes.has(this.#lastId))
    const id = Buffer.alloc(5)
    id.writeUInt32BE(this.#lastId, 1)
    return id
  }

  #routeTo(id: Frame | undefined): Connection | undefined {
    return Buffer.isBuffer(id) ? this.#routes.get(keyOf(id)) : undefined
  }

  send(frames: Frame[]): boolean {
    return this.#routeTo(frames[0])?.send(frames, 1) === true
  }

  sendMarked(address: readonly Buffer[], frames: readonly Frame[]): FlushMarker | null {
    const marker = this.#routeTo(address[0])?.mark()
    return marker && this.send(addressed(address, frames)) ? marker : null
  }

  close(): void {
    for (const each of this.#onClose.splice(0)) each()
    for (const each of this.#listeners.splice(0)) this.#reactor.native.close(each, 0)
    for (const each of this.#connections) each.close(LINGER)
    this.#connections.clear()
    this.#routes.clear()
  }
}

/** Spreading would allocate a second, larger array for each message. */
function withSender(id: Buffer, frames: Buffer[]): Buffer[] {
  let moved = id
  for (let index = 0; index < frames.length; index++) {
    const next = frames[index] as Buffer
    frames[index] = moved
    moved = next
  }
  frames.push(moved)
  return frames
}

function keyOf(id: Buffer): string | number {
  return id.length === 5 && id[0] === 0 ? id.readUInt32BE(1) : id.toString('latin1')
}
