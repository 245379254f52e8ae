import { randomInt } from 'node:crypto'
import { clearTimeout, setTimeout } from 'node:timers'
import { setTimeout as pause } from 'node:timers/promises'
import { type Connection, type Endpoint, type Listener, listen, type Peer } from 'czmq/direct'
import { type Frame, findCommand, prependAddress } from '../../protocol/messages.ts'
import { type Heartbeat, toHeartbeatOptions } from '../heartbeat.ts'
import {
  type FlushMarker,
  getMaxFrameBytes,
  LINGER_MS,
  type MessageListener,
  ServerSocket,
  type ServerSocketOptions,
  toRoutingKey,
} from '../server-socket.ts'
import { createDirectOptions } from './options.ts'

/**
 * How long a new connection waits for an earlier one with the same identity to end. The peer may have closed
 * the earlier one, but the daemon may not have noticed that yet.
 */
const IDENTITY_WAIT_MS = 500
/** The time within which a newly connected peer is expected to send its first message. */
const FIRST_MESSAGE_WAIT_MS = 250

/** A connection that has completed its handshake. */
interface PeerRoute {
  readonly connection: Connection
  readonly id: Buffer
  readonly isRequester: boolean
  hasSent: boolean
  /**
   * The messages received while this connection waits for an earlier one with the same identity to end. Null
   * if it is not waiting.
   */
  held: Buffer[][] | null
  /** The connection that waits to take over this identity. */
  successor: { route: PeerRoute; timer: NodeJS.Timeout } | null
}

/** A daemon's direct sockets. Like a ROUTER, it puts the routing id of the peer before each message. */
export class DirectServerSocket extends ServerSocket {
  readonly transport = 'direct'
  readonly #listeners: readonly Listener[]
  readonly #heartbeat: Heartbeat
  /** All connections, including those still in their handshake. */
  readonly #connections = new Set<Connection>()
  /** The connections that have sent no message yet, with the times at which they were accepted. */
  readonly #silentSince = new Map<Connection, number>()
  readonly #routes = new Map<string | number, PeerRoute>()
  #onMessages: MessageListener = () => undefined
  #onClose: (() => void) | undefined
  #lastId = randomInt(2 ** 30)

  private constructor(listeners: readonly Listener[], heartbeat: Heartbeat) {
    super(
      listeners.map((each) => each.address),
      null,
    )
    this.#listeners = listeners
    this.#heartbeat = heartbeat
  }

  /** Listens on all endpoints. If one fails, it closes the others and throws. */
  static listen(endpoints: readonly Endpoint[], options: ServerSocketOptions): DirectServerSocket {
    const isValid = (frames: readonly Buffer[]): boolean => findCommand(frames) !== undefined
    const settings = { ...createDirectOptions(options, LINGER_MS, getMaxFrameBytes(options)), isValid }

    const listeners = new Map<Endpoint, Listener>()
    try {
      // Bind TCP ports before IPC paths. If a port then turns out to be in use, no socket file is left behind
      // that would make the next attempt fail
      for (const each of [...endpoints].sort((one, other) => other.port - one.port))
        listeners.set(each, listen(each, settings))
    } catch (error) {
      for (const each of listeners.values()) each.close()
      throw error
    }

    return new DirectServerSocket(
      endpoints.flatMap((each) => listeners.get(each) ?? []),
      options.heartbeat,
    )
  }

  serve(received: MessageListener): Promise<void> {
    this.#onMessages = received
    for (const each of this.#listeners) each.serve((connection) => this.#open(connection))
    return new Promise((resolve) => {
      this.#onClose = resolve
    })
  }

  async stopListening(): Promise<void> {
    for (const each of this.#listeners) each.finish()
    while (this.#silentSince.values().some((since) => performance.now() - since < FIRST_MESSAGE_WAIT_MS))
      await pause(2)
  }

  #open(connection: Connection): void {
    let route: PeerRoute | null = null
    connection.start({
      ready: (peer) => {
        route = this.#addRoute(connection, peer)
      },
      received: (messages, waited) => route && this.#deliver(route, messages, waited),
      ended: () => this.#remove(connection, route),
    })
    this.#connections.add(connection)
    this.#silentSince.set(connection, performance.now())
    connection.receive()
  }

  #deliver(route: PeerRoute, messages: Buffer[][], waited: number): void {
    if (route.held) {
      for (const each of messages) route.held.push(each)
      return
    }
    if (!route.hasSent && messages.length > 0) {
      route.hasSent = true
      this.#silentSince.delete(route.connection)
    }
    const incoming = messages.map((frames) => ({ frames: prependSender(route.id, frames), key: null }))
    this.#onMessages(incoming, waited > 0 && route.connection.hasMoreInput, waited)
  }

  #addRoute(connection: Connection, { identity, type }: Peer): PeerRoute {
    const id = identity === '' ? this.#newId() : Buffer.from(identity, 'latin1')
    const route: PeerRoute = {
      connection,
      id,
      isRequester: type === 'REQ',
      hasSent: false,
      held: null,
      successor: null,
    }
    if (this.needsPeerAddresses) this.peerAddresses.set(id, connection.peerAddress)

    const earlierRoute = this.#routes.get(toRoutingKey(id))
    if (!earlierRoute) {
      this.#routes.set(toRoutingKey(id), route)
      return route
    }

    this.#refuseSuccessor(earlierRoute)
    route.held = []
    earlierRoute.successor = {
      route,
      timer: setTimeout(() => this.#refuseIfAlive(earlierRoute), IDENTITY_WAIT_MS),
    }
    return route
  }

  #refuseIfAlive(route: PeerRoute): void {
    // Read from the earlier connection, in case it has closed while this thread was busy. Read twice, because
    // the first read may return its last messages instead of its end
    route.connection.receive()
    route.connection.receive()
    this.#refuseSuccessor(route)
  }

  #refuseSuccessor(earlierRoute: PeerRoute): void {
    const route = takeSuccessor(earlierRoute)
    route?.connection.close()
    if (route) this.#remove(route.connection, route)
  }

  #remove(connection: Connection, route: PeerRoute | null): void {
    this.#connections.delete(connection)
    this.#silentSince.delete(connection)
    if (!route || route.held) return
    this.#routes.delete(toRoutingKey(route.id))
    const next = takeSuccessor(route)
    if (!next) return
    const messages = next.held ?? []
    next.held = null
    if (this.#connections.has(next.connection)) this.#routes.set(toRoutingKey(next.id), next)
    this.#deliver(next, messages, 0)
  }

  /** Generates a routing id in libzmq's format: a zero byte and a 32-bit number. */
  #newId(): Buffer {
    do this.#lastId = (this.#lastId + 1) >>> 0
    while (this.#routes.has(this.#lastId))
    const id = Buffer.alloc(5)
    id.writeUInt32BE(this.#lastId, 1)
    return id
  }

  /**
   * Returns the connection for a routing id, or undefined if there is none.
   *
   * It also returns undefined if `id` came from an earlier connection of a REQ peer that has since sent a new
   * request. The peer would mistake the old reply for the reply to its new request.
   */
  #findConnection(id: Frame | undefined): Connection | undefined {
    const route = Buffer.isBuffer(id) ? this.#routes.get(toRoutingKey(id)) : undefined
    return route?.isRequester && route.hasSent && route.id !== id ? undefined : route?.connection
  }

  send(frames: Frame[]): boolean {
    return this.#findConnection(frames[0])?.send(frames, 1) === true
  }

  sendMarked(address: readonly Buffer[], frames: readonly Frame[]): FlushMarker | null {
    const marker = this.#findConnection(address[0])?.mark()
    return marker && this.send(prependAddress(address, frames)) ? marker : null
  }

  /**
   * Whether a client is known to be connected. Without heartbeats this is always false, because a connection
   * to a vanished machine stays open until something is sent.
   */
  isConnected([id]: readonly Buffer[]): boolean {
    return this.#heartbeat.interval > 0 && this.#findConnection(id) !== undefined
  }

  slowHeartbeat(address: readonly Buffer[], interval: number): void {
    // Do not change the interval for a client behind a proxy, because it shares the connection with other
    // clients
    if (address.length > 2 || this.#heartbeat.interval === 0 || interval <= this.#heartbeat.interval) return
    const { heartbeatTimeToLive } = toHeartbeatOptions({ ...this.#heartbeat, interval })
    this.#findConnection(address[0])?.setHeartbeat(interval, heartbeatTimeToLive)
  }

  close(): void {
    this.#onClose?.()
    for (const each of this.#listeners) each.close()
    for (const each of this.#routes.values()) takeSuccessor(each)
    for (const each of this.#connections) each.close(LINGER_MS)
    this.#connections.clear()
    this.#silentSince.clear()
    this.#routes.clear()
  }
}

function takeSuccessor(route: PeerRoute): PeerRoute | undefined {
  const { successor } = route
  route.successor = null
  clearTimeout(successor?.timer)
  return successor?.route
}

/** Prepends the routing id in place. Spreading would allocate a second, larger array for each message. */
function prependSender(id: Buffer, frames: Buffer[]): Buffer[] {
  let moved = id
  for (let index = 0; index < frames.length; index++) {
    const next = frames[index] as Buffer
    frames[index] = moved
    moved = next
  }
  frames.push(moved)
  return frames
}
