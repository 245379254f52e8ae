import { platform } from '../../common/platform.ts'
import { DISH, LINGER, PULL, STREAM, SUB } from '../generated/constants.ts'
import { readInteger, writeInteger } from '../io/socket-option-access.ts'
import { releaseEndedPipes, typeOf } from '../io/socket-state.ts'
import { addon } from '../library/addon.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'
import { finishFrameLimit } from './oversized-frames.ts'
import { notePlace, parsePlace, tellOwnPeers } from './own-peers.ts'
import { SocketField } from './socket-record.ts'

/** Tracks sockets that were bound, connected or monitored, and prepares them for closing. */

/** The state of an open socket that was bound, connected or monitored. */
export interface Attachment {
  /**
   * The socket's endpoints, in the format of `native/threads/delivery-inference.c`: `>port` if it connects,
   * `<port` if it binds, or an IPC path.
   */
  readonly endpoints: Set<string>
  /** The total number of times that the socket has been bound or connected. */
  count: number
  hasConnected: boolean
  usesInproc: boolean
  /** Whether the addon has monitored the socket's handshakes. */
  isWatched: boolean
  /** Whether it is being closed with the default linger of the namespaces. */
  hasDefaultLinger: boolean
  beforeClose: (() => void) | null
}

/**
 * The socket types whose connections are not kept open after closing to finish delivering messages. PULL, SUB
 * and DISH send no messages, and the peer of a STREAM may never close the connection.
 */
const TYPES_WITHOUT_DELIVERY: readonly number[] = [PULL, SUB, DISH, STREAM]

/** The longest finite linger, about 25 days. */
const MAX_LINGER_MS = 2 ** 31 - 1

const attachments = new SocketField<Attachment>()
let cachedMustInferLinger: boolean | undefined

/** Returns a socket's attachment. The socket must be closed by the functions of `worker-cleanup.ts`. */
export function attachmentOf(socket: Pointer): Attachment {
  return attachments.getOrInsertComputed(socket, () => ({
    endpoints: new Set(),
    count: 0,
    hasConnected: false,
    usesInproc: false,
    isWatched: false,
    hasDefaultLinger: false,
    beforeClose: null,
  }))
}

/** Records an endpoint that a socket was bound or connected to. */
export function noteEndpoint(socket: Pointer, action: 'bind' | 'connect', endpoint: string): void {
  const attachment = attachmentOf(socket)
  attachment.count++
  if (endpoint.startsWith('inproc:')) {
    attachment.usesInproc = true
    return
  }
  attachment.hasConnected ||= action === 'connect'
  notePlace(socket, action, endpoint)
  if (!mustInferLinger()) return
  const { path, port } = parsePlace(endpoint)
  if (path !== undefined) attachment.endpoints.add(path)
  if (port !== undefined) attachment.endpoints.add(`${action === 'connect' ? '>' : '<'}${Number(port)}`)
}

/**
 * Whether the addon must work out a connection's linger from its port or path. Only a patched libzmq passes
 * the linger to the addon, through `zmq_set_linger_handler`.
 */
function mustInferLinger(): boolean {
  cachedMustInferLinger ??=
    !platform.isWindows && addon() !== null && !library().has('zmq_set_linger_handler')
  return cachedMustInferLinger
}

/**
 * Replaces a linger of -1 with the longest finite linger. Call it before closing a socket whose linger
 * the program has set explicitly. The addon cannot distinguish an explicit -1 from the default, and by
 * default it waits only a limited time for an inactive peer at process exit.
 */
export function markLingerAsChosen(socket: Pointer): void {
  if (!attachments.has(socket)) return
  if (readInteger(socket, LINGER) === -1) writeInteger(socket, LINGER, MAX_LINGER_MS)
}

/**
 * Prepares a socket for closing, and returns whether the caller must now close it. If a handshake is in
 * progress, this function may wait briefly for it. With `'defer'`, the addon may instead take over the socket
 * and close it later; the result is then false.
 */
export function prepareClose(socket: Pointer, handshake: 'defer' | 'wait'): boolean {
  const attachment = attachments.get(socket)
  if (!attachment) return true
  attachment.beforeClose?.()
  finishFrameLimit(socket)
  tellOwnPeers(socket)
  if (attachment.hasConnected || attachment.endpoints.size > 0) prepareDelivery(socket, attachment)
  if (!attachment.isWatched) return true
  return !addon()?.closeWatched(socket, Number(handshake === 'defer'), Number(hasOnePeer(attachment)))
}

/**
 * Whether a socket has only ever connected to one endpoint. If that peer rejects it, the socket has nothing
 * to deliver.
 */
export function hasOnePeer({ count, hasConnected }: Attachment): boolean {
  return count === 1 && hasConnected
}

function prepareDelivery(socket: Pointer, { endpoints, hasConnected, hasDefaultLinger }: Attachment): void {
  const type = typeOf(socket)
  if (type === -1 || TYPES_WITHOUT_DELIVERY.includes(type)) return
  const linger = readInteger(socket, LINGER) ?? 0
  for (const each of endpoints) addon()?.noteClosed(each, linger, type, hasDefaultLinger)
  // Let the socket learn which connections libzmq has given up on. Otherwise it would linger for them
  if (hasConnected && linger !== 0) releaseEndedPipes(socket)
}

/** Whether a socket has ever connected to an address other than `inproc://`. */
export function hasConnected(socket: Pointer): boolean {
  return attachments.get(socket)?.hasConnected === true
}
