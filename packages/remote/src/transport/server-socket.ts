import type { Context } from 'czmq'
import type { Frame } from '../protocol/messages.ts'
import type { ServerSecurity } from './curve.ts'
import { LARGEST_FRAME } from './fragmentation.ts'
import type { Heartbeat } from './heartbeat.ts'
import { isLoopback, type NetworkScope, scopeOf } from './network-scope.ts'

/** Milliseconds for which a closed socket still sends its messages. */
export const LINGER = 1000

/** If fewer messages are received at once, there is no backlog of them. */
export const AT_ONCE = 256

/** A message, and the public key of who has sent it. */
export interface Incoming {
  frames: Buffer[]
  key: string | null
}

/**
 * Receives messages in their order.
 *
 * @param hasMore - Whether more may have arrived that are read next.
 * @param waited - The least number of milliseconds that they have waited before they were read.
 */
export type Received = (messages: readonly Incoming[], hasMore: boolean, waited: number) => void

/** What carries the messages: direct sockets, or libzmq's I/O thread. Both speak ZeroMQ's protocol. */
export type Transport = 'direct' | 'libzmq'

/** How the socket of a daemon is made. */
export interface ServerSocketOptions extends ServerSecurity {
  addresses: readonly string[]
  /** Where no signs of life are asked for. */
  legacyAddress: string | undefined
  heartbeat: Heartbeat
  /** Microseconds of busy-waiting for a message. */
  spin?: number | undefined
  maxMessageSize: number
  context: Context | undefined
}

/** A place in what is sent to a peer. */
export interface FlushMarker {
  /** Whether the system has taken everything before it, or the connection has ended. */
  readonly isPassed: boolean
}

/** All addresses at which a daemon listens. */
export function allAddresses({
  addresses,
  legacyAddress,
}: Pick<ServerSocketOptions, 'addresses' | 'legacyAddress'>): readonly string[] {
  return legacyAddress === undefined ? addresses : [...addresses, legacyAddress]
}

/** The size of a frame beyond which its connection is closed; -1 means no limit. The daemon itself refuses smaller ones, with an error. */
export function largestFrame({ maxMessageSize }: ServerSocketOptions): number {
  return maxMessageSize < 0 ? -1 : Math.max(maxMessageSize, LARGEST_FRAME)
}

/** Where the clients of these addresses can be; null if that depends on the client. */
export function commonScope(addresses: readonly string[]): NetworkScope | null {
  const [where = null, ...others] = new Set(addresses.map((each) => scopeOf([each])))
  return others.length > 0 || where === 'anywhere' ? null : where
}

/** A routing id as the key of a map. Generated ids, which are a zero and four bytes, are faster as numbers. */
export function keyOf(id: Buffer): string | number {
  return id.length === 5 && id[0] === 0 ? id.readUInt32BE(1) : id.toString('latin1')
}

/** The socket of a daemon. */
export abstract class ServerSocket {
  /** Where it listens, wherever clients are meant to come: with real ports. */
  readonly places: readonly string[]
  /** Where peers of 1.0 are not asked for signs of life. */
  readonly legacyAddress: string | null
  /** Where clients can be; null when that is not the same for all of them. */
  readonly #where: NetworkScope | null
  /** The network addresses of clients that have introduced themselves, by the first frames of their messages. */
  protected readonly peers: WeakMap<Buffer, string> = new WeakMap()

  protected constructor(places: readonly string[], legacyAddress: string | null) {
    this.legacyAddress = legacyAddress
    this.places = places
    this.#where = commonScope(places)
  }

  abstract readonly transport: Transport

  /** Accepts no more connections, if the transport can do that. Resolves when peers that have just connected have sent their first message. */
  abstract stopListening(): Promise<void>

  /** Receives messages until it is closed. */
  abstract serve(received: Received): Promise<void>

  /** Sends a message whose first frame is a routing id; false if that client is not connected. */
  abstract send(frames: Frame[]): boolean

  /** Sends a message to a return address, behind a marker; null if that client is not connected. */
  abstract sendMarked(address: readonly Buffer[], frames: readonly Frame[]): FlushMarker | null

  /** Whether a client is known to be connected. If it is not known, only sending to the client shows that. */
  abstract isConnected(address: readonly Buffer[]): boolean

  /** Sends a client heartbeats only at this interval, if that is longer than the daemon's own and the transport can do it. */
  abstract slowHeartbeat(address: readonly Buffer[], interval: number): void

  abstract close(): void

  /** Whether only its network address shows where a client is. */
  protected get needsPeers(): boolean {
    return this.#where === null
  }

  /** Where clients come. */
  get addresses(): readonly string[] {
    return this.places.filter((each) => each !== this.legacyAddress)
  }

  /** From which network address a client has introduced itself, where that is known. */
  peerOf([first]: readonly Buffer[]): string | null {
    return (first && this.peers.get(first)) || null
  }

  /** Where a client is that has introduced itself. */
  whereIs(address: readonly Buffer[]): NetworkScope {
    // Behind a proxy anybody can be
    if (address.length > 2) return 'anywhere'
    if (this.#where !== null) return this.#where
    const peer = this.peerOf(address)
    if (peer === null) return this.places.some((each) => each.startsWith('inproc:')) ? 'process' : 'anywhere'
    // What libzmq says of ipc
    return isLoopback(peer) || peer.startsWith('localhost') ? 'machine' : 'anywhere'
  }
}
