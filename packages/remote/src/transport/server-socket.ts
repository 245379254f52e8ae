import type { Context } from 'czmq'
import type { Frame, Send } from '../protocol/messages.ts'
import type { ServerSecurity } from './curve.ts'
import { MAX_FRAME_BYTES } from './fragmentation.ts'
import type { Heartbeat } from './heartbeat.ts'
import { leadsToThisMachine, type NetworkScope, scopeOf } from './network-scope.ts'

/** How long a closed socket still sends its messages. */
export const LINGER_MS = 1000

/** The maximum number of messages that one read returns. */
export const MESSAGES_PER_READ = 256

/** A message, and the public key of its sender. */
export interface IncomingMessage {
  frames: Buffer[]
  key: string | null
}

/**
 * Called with received messages, in order of arrival.
 *
 * @param hasMore - Whether reading stopped at a limit. If so, more messages may be waiting.
 * @param waited - The messages waited at least this many milliseconds before they were read.
 * @returns A promise if the next read must wait. That happens only after joined frames, and so only on libzmq.
 */
export type MessageListener = (
  messages: readonly IncomingMessage[],
  hasMore: boolean,
  waited: number,
) => unknown

/**
 * The implementation that carries the messages: direct sockets, which bypass libzmq, or libzmq's I/O thread.
 * Both speak ZeroMQ's protocol.
 */
export type Transport = 'direct' | 'libzmq'

/** The options of a daemon's socket. */
export interface ServerSocketOptions extends ServerSecurity {
  addresses: readonly string[]
  /** An additional address without heartbeats. */
  legacyAddress: string | undefined
  heartbeat: Heartbeat
  /** Microseconds of busy-waiting for a message. */
  spin?: number | undefined
  maxMessageSize: number
  context: Context | undefined
}

/** A position in the data that is sent to a peer. */
export interface FlushMarker {
  /**
   * Whether all data before the marker has been handed to the operating system, or the connection has ended.
   */
  readonly isPassed: boolean
}

/** Returns all addresses on which a daemon listens. */
export function listAllAddresses({
  addresses,
  legacyAddress,
}: Pick<ServerSocketOptions, 'addresses' | 'legacyAddress'>): readonly string[] {
  return legacyAddress === undefined ? addresses : [...addresses, legacyAddress]
}

/**
 * Returns the frame size beyond which a connection is closed; -1 means no limit. It can exceed
 * `maxMessageSize`, so that the daemon can still receive a frame that is somewhat too large, and reply with
 * an error.
 */
export function getMaxFrameBytes({ maxMessageSize }: ServerSocketOptions): number {
  return maxMessageSize < 0 ? -1 : Math.max(maxMessageSize, MAX_FRAME_BYTES)
}

/**
 * Returns the scope that all clients of these addresses share: this process or this machine. Returns null if
 * the scope has to be determined for each client.
 */
export function getCommonScope(addresses: readonly string[]): NetworkScope | null {
  const [scope = null, ...others] = new Set(addresses.map((each) => scopeOf([each])))
  return others.length > 0 || scope === 'anywhere' ? null : scope
}

/**
 * Converts a routing id to a map key. A generated id (a zero byte and four more bytes) becomes a number,
 * because numbers are faster keys than strings.
 */
export function toRoutingKey(id: Buffer): string | number {
  return id.length === 5 && id[0] === 0 ? id.readUInt32BE(1) : id.toString('latin1')
}

/** The socket of a daemon. */
export abstract class ServerSocket {
  /** All bound addresses with their actual ports, including `legacyAddress`. */
  readonly boundAddresses: readonly string[]
  /** The address without heartbeats, for ZeroJSON 1.0 peers. */
  readonly legacyAddress: string | null
  /** The scope of all clients; null if it depends on the client. */
  readonly #scope: NetworkScope | null
  /**
   * The network addresses of clients that have sent HELLO. The key is the Buffer that holds the routing id,
   * which is the first frame of the message.
   */
  protected readonly peerAddresses: WeakMap<Buffer, string> = new WeakMap()

  protected constructor(places: readonly string[], legacyAddress: string | null) {
    this.legacyAddress = legacyAddress
    this.boundAddresses = places
    this.#scope = getCommonScope(places)
  }

  abstract readonly transport: Transport

  /**
   * Stops accepting connections, if the transport can do that. Resolves when peers that have just connected
   * have sent their first message.
   */
  abstract stopListening(): Promise<void>

  /** Receives messages until the socket is closed. */
  abstract serve(received: MessageListener): Promise<void>

  /** Sends a message whose first frame is a routing id. Returns false if that client is not connected. */
  abstract send(frames: Frame[]): boolean

  /**
   * Returns a function that sends to a client that accepts joined frames, or null if this socket does not join
   * messages.
   */
  createJoiningSend(_routingId: Buffer): Send | null {
    return null
  }

  /**
   * Sends a message to a client. Returns a marker that shows when all earlier messages to that client have left
   * the queue, or null if the client is not connected.
   */
  abstract sendMarked(address: readonly Buffer[], frames: readonly Frame[]): FlushMarker | null

  /**
   * Whether a client is known to be connected. False does not mean that it has disconnected; only a failed
   * `send` shows that.
   */
  abstract isConnected(address: readonly Buffer[]): boolean

  /**
   * Sets a client's heartbeat interval, if it is longer than the daemon's own and the transport supports
   * that.
   */
  abstract slowHeartbeat(address: readonly Buffer[], interval: number): void

  abstract close(): void

  /** Whether a client's scope can be determined only from its network address. */
  protected get needsPeerAddresses(): boolean {
    return this.#scope === null
  }

  /** The bound addresses, without `legacyAddress`. */
  get addresses(): readonly string[] {
    return this.boundAddresses.filter((each) => each !== this.legacyAddress)
  }

  /** Returns the network address from which a client has sent HELLO, or null if it is unknown. */
  getPeerAddress([first]: readonly Buffer[]): string | null {
    return (first && this.peerAddresses.get(first)) || null
  }

  /** Returns the scope of a client that has sent HELLO. */
  getPeerScope(address: readonly Buffer[]): NetworkScope {
    // A client behind a proxy can be anywhere
    if (address.length > 2) return 'anywhere'
    if (this.#scope !== null) return this.#scope
    const peer = this.getPeerAddress(address)
    if (peer === null)
      return this.boundAddresses.some((each) => each.startsWith('inproc:')) ? 'process' : 'anywhere'
    // libzmq reports the peer of an IPC connection as localhost
    return leadsToThisMachine(peer) || peer.startsWith('localhost') ? 'machine' : 'anywhere'
  }
}
