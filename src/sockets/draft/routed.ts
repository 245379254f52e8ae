import { endpoint, integer } from '../../common/arguments.ts'
import { checkOneAddress } from '../../common/c-arguments.ts'
import { CzmqError, invalidType } from '../../common/errors.ts'
import { failure } from '../../guards/failure.ts'
import { C } from '../../raw/index.ts'
import { connectWith, internals, Socket } from '../base/socket.ts'
import type { SocketOptions } from '../mixins/constructor-options.ts'
import { defineOptions, requireOpenPointer } from '../mixins/properties.ts'
import type { Message } from '../mixins/readable.ts'
import { readableOptionNames, writableOptionNames } from '../options/directions.ts'
import { requireDraftType } from './available.ts'
import { type LabelledReadable, type LabelledWritable, labelledReadable, labelledWritable } from './labels.ts'

/** The draft socket types that identify each peer by a number. */

/** The peer that a message is received from or sent to. */
export interface ServerRoutingOptions {
  /** The routing id of the peer, from 1 to 4294967295. It changes when the peer reconnects. */
  routingId: number
}

const MAX_ROUTING_ID = 2 ** 32 - 1

function decodeLabel(label: Buffer): ServerRoutingOptions {
  return { routingId: label.readUInt32LE() }
}

function encodeLabel(options: ServerRoutingOptions | undefined): Uint8Array {
  if (typeof options !== 'object' || options === null)
    throw invalidType('options', 'an object with a routingId', options)
  const label = Buffer.alloc(4)
  label.writeUInt32LE(integer('options.routingId', options.routingId, 1, MAX_ROUTING_ID))
  return label
}

/**
 * Replies to clients, which it identifies by numeric routing ids. Sending to an unknown or disconnected
 * client fails with `EHOSTUNREACH`. Draft.
 *
 * @example
 * ```ts
 * const server = new Server()
 * await server.bind('tcp://127.0.0.1:*')
 * for await (const [question, { routingId }] of server) {
 *   await server.send('answer', { routingId }).catch((error) => {
 *     if (error.code !== 'EHOSTUNREACH') throw error // Ignore clients that have disconnected
 *   })
 * }
 * ```
 */
export class Server extends Socket {
  /**
   * Creates a socket with the given options.
   *
   * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL` if libzmq was built without drafts.
   */
  constructor(options?: SocketOptions<Server>) {
    super(requireDraftType('Server'), options)
  }
}
export interface Server
  extends LabelledReadable<[Message, ServerRoutingOptions]>,
    LabelledWritable<ServerRoutingOptions> {}
Object.assign(Server.prototype, labelledReadable(decodeLabel), labelledWritable('routingId', encodeLabel))
defineOptions(Server.prototype, ...readableOptionNames, ...writableOptionNames)

/**
 * Exchanges messages with other Peer sockets, which it identifies by numeric routing ids, like
 * {@link Server}. Draft.
 */
export class Peer extends Socket {
  /**
   * Creates a socket with the given options.
   *
   * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL` if libzmq was built without drafts.
   */
  constructor(options?: SocketOptions<Peer>) {
    super(requireDraftType('Peer'), options)
  }

  /**
   * Like {@link Socket.connect}, but returns the peer's routing id.
   *
   * C: `zmq_connect_peer`
   * @returns The routing id of the peer.
   * @throws {@link CzmqError} As {@link Socket.connect}; `ENOTSUP` when {@link immediate} is set, because
   *   then there is no routing id yet.
   */
  override connect(address: string): number
  override connect(address: string, ...extra: unknown[]): number {
    checkOneAddress('connect', address, extra)
    const checked = endpoint('address', address)
    const pointer = requireOpenPointer(this)
    if (this.immediate)
      throw new CzmqError(
        'ENOTSUP',
        'A Peer with `immediate` cannot connect, because it would get no routing id',
      )

    let routingId = 0
    connectWith(this, checked, () => {
      routingId = C.zmq_connect_peer(pointer, checked)
      if (routingId === 0)
        throw internals(this).core.publishError(failure('zmq_connect_peer', { address: checked }))
    })
    return routingId
  }
}
export interface Peer
  extends LabelledReadable<[Message, ServerRoutingOptions]>,
    LabelledWritable<ServerRoutingOptions> {}
Object.assign(Peer.prototype, labelledReadable(decodeLabel), labelledWritable('routingId', encodeLabel))
defineOptions(Peer.prototype, ...readableOptionNames, ...writableOptionNames)
