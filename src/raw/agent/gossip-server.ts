import { sendMultipart } from '../threads/agent-link.ts'
import type { Pointer } from '../types.ts'
import { encodeGossip, type GossipMessage } from './gossip-codec.ts'
import { type GossipStore, nameOf, ORIGIN, type Pair, type Tuple } from './gossip-store.ts'
import type { UnversionedValues } from './gossip-unversioned.ts'

/**
 * After HELLO, a client sends a list of its stored values. An unversioned client does not mark the end
 * of that list, so the list is assumed to end after this time.
 */
const LIST_TIME_MS = 2000

/** A peer that has connected to this node and sent HELLO. */
interface Client {
  readonly routingId: Buffer
  readonly hasVersions: boolean
  readonly listingDeadline: number
  /** The keys that the client sent in the first `LIST_TIME_MS` after its HELLO. */
  readonly listedKeys: Set<string>
}

/** The side of a gossip node to which other nodes connect. */
export class GossipServer {
  readonly socket: Pointer
  readonly #store: GossipStore
  readonly #unversioned: UnversionedValues
  readonly #clients = new Map<string, Client>()

  /**
   * Creates the server. `socket` must be a ROUTER with `ZMQ_ROUTER_MANDATORY`, so that sending to a
   * disconnected peer fails.
   */
  constructor(socket: Pointer, store: GossipStore, unversioned: UnversionedValues) {
    this.socket = socket
    this.#store = store
    this.#unversioned = unversioned
  }

  receive(routingId: Buffer, message: GossipMessage): void {
    const client = this.#clients.get(nameOf(routingId))
    if (message.type === 'HELLO') this.#register(routingId, message.hasVersions === true)
    else if (client && message.type === 'PUBLISH') {
      if (message.version === null) this.#onUnversioned(client, message)
      else this.#store.merge(message, message.version, client)
    } else if (client && message.type === 'PING')
      this.#send(routingId, { type: 'PONG', hasVersions: client.hasVersions })
    else this.#send(routingId, { type: 'INVALID' })
  }

  #register(routingId: Buffer, hasVersions: boolean): void {
    const client = {
      routingId,
      hasVersions,
      listingDeadline: performance.now() + LIST_TIME_MS,
      listedKeys: new Set<string>(),
    }
    this.#clients.set(nameOf(routingId), client)
    for (const each of this.#store.list()) this.#sendTuple(client, each)
  }

  #onUnversioned(client: Client, pair: Pair): void {
    const { listingDeadline, listedKeys } = client
    const isListing = performance.now() < listingDeadline
    const origin = isListing && !listedKeys.has(nameOf(pair.key)) ? ORIGIN.listed : ORIGIN.forwarded
    if (isListing) listedKeys.add(nameOf(pair.key))
    else listedKeys.clear()
    this.#unversioned.receive(pair, origin, client)
  }

  /**
   * Sends a change to all clients except its sender. If the value is unchanged, also skips the clients that
   * do not support versions.
   */
  forward(tuple: Tuple, isNewValue: boolean): void {
    for (const each of this.#clients.values())
      if (each !== tuple.source && (isNewValue || each.hasVersions)) this.#sendTuple(each, tuple)
  }

  #sendTuple({ routingId, hasVersions }: Client, { key, value, version }: Tuple): void {
    this.#send(routingId, { type: 'PUBLISH', key, value, version: hasVersions ? version : null })
  }

  /** Sends a message, and forgets the client if it has disconnected. */
  #send(routingId: Buffer, message: GossipMessage): void {
    if (!sendMultipart(this.socket, [routingId, encodeGossip(message)]))
      this.#clients.delete(nameOf(routingId))
  }
}
