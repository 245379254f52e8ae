import { platform } from '../../common/platform.ts'
import { DISH, LINGER, PULL, STREAM, SUB } from '../generated/constants.ts'
import { readInteger } from '../io/socket-option-access.ts'
import { releaseEndedPipes, typeOf } from '../io/socket-state.ts'
import { addon } from '../library/addon.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'
import { type Attachment, attachments } from './endpoints.ts'
import { finishFrameLimit } from './oversized-frames.ts'
import { leavePlaces, parsePlace, tellOwnPeers } from './own-peers.ts'

/** Prepares sockets that were bound, connected or monitored for closing. */

/**
 * The socket types whose connections are not kept open after closing to finish delivering messages. PULL, SUB
 * and DISH send no messages, and the peer of a STREAM may never close the connection.
 */
const TYPES_WITHOUT_DELIVERY: readonly number[] = [PULL, SUB, DISH, STREAM]

let cachedMustInferLinger: boolean | undefined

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
 * Prepares a socket for closing, and returns whether the caller must now close it. If a handshake is in
 * progress, this function may wait briefly for it. With `'defer'`, the addon may instead take over the socket
 * and close it later; the result is then false.
 */
export function prepareClose(socket: Pointer, handshake: 'defer' | 'wait'): boolean {
  const attachment = attachments.get(socket)
  if (!attachment) return true
  // Defer the warning, because no listener may run in the middle of a cleanup
  if (attachment.origin === 'function') attachment.pendingWarning?.({ isDeferred: true })
  attachment.pendingWarning = null

  attachment.beforeClose?.()
  finishFrameLimit(socket)
  tellOwnPeers(socket)
  leavePlaces(attachment)
  if (attachment.hasConnected || (attachment.history.length > 0 && mustInferLinger()))
    prepareDelivery(socket, attachment)
  if (!attachment.isWatched) return true
  return !addon()?.closeWatched(socket, Number(handshake === 'defer'), Number(attachment.hasOnePeer))
}

function prepareDelivery(socket: Pointer, attachment: Attachment): void {
  const type = typeOf(socket)
  if (type === -1 || TYPES_WITHOUT_DELIVERY.includes(type)) return
  const linger = readInteger(socket, LINGER) ?? 0
  if (mustInferLinger())
    for (const each of listPlaces(attachment)) addon()?.noteClosed(each, linger, type, attachment.lingerMode)
  // Let the socket learn which connections libzmq has given up on. Otherwise it would linger for them
  if (attachment.hasConnected && linger !== 0) releaseEndedPipes(socket)
}

/** Returns the format of `native/threads/delivery-inference.c`: `>port` to connect, `<port` to bind, or an IPC path. */
function listPlaces({ history, endpoints }: Attachment): Set<string> {
  const names = new Set<string>()
  for (const { action, address } of [...history, ...endpoints.values()]) {
    const { path, port } = parsePlace(address)
    if (path !== undefined) names.add(path)
    if (port !== undefined) names.add(`${action === 'connect' ? '>' : '<'}${Number(port)}`)
  }
  return names
}
