import { platform } from '../../common/platform.ts'
import { DISH, LINGER, PULL, STREAM, SUB } from '../generated/constants.ts'
import { readInteger } from '../io/socket-option-access.ts'
import { processCommands, typeOf } from '../io/socket-state.ts'
import { addon } from '../library/addon.ts'
import { library } from '../library/library.ts'
import type { Pointer } from '../types.ts'

/** Tracks sockets that were bound, connected or monitored, and prepares them for closing. */

/** The recorded state of an open socket in this thread. */
export interface Attachment {
  /** The socket's ports and IPC paths, in the format of `native/threads/delivery-inference.c`. */
  readonly endpoints: Set<string>
  /** The total number of times that the socket has been bound or connected. */
  count: number
  hasConnected: boolean
  usesInproc: boolean
  /** Whether the addon has watched its handshakes. */
  isWatched: boolean
  beforeClose: (() => void) | null
}

/**
 * The socket types whose connections need not be kept open for delivery: they send no messages, or their
 * peers may never close the connection.
 */
const TYPES_WITHOUT_DELIVERY: readonly number[] = [PULL, SUB, DISH, STREAM]

const attachments = new Map<Pointer, Attachment>()
let cachedMustInferLinger: boolean | undefined

/** Returns a socket's record. The socket must be closed by the functions of `worker-cleanup.ts`. */
export function attachmentOf(socket: Pointer): Attachment {
  let found = attachments.get(socket)
  if (!found) {
    found = {
      endpoints: new Set(),
      count: 0,
      hasConnected: false,
      usesInproc: false,
      isWatched: false,
      beforeClose: null,
    }
    attachments.set(socket, found)
  }
  return found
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
  if (!mustInferLinger()) return
  const [, path, port] = /^ipc:\/\/(.+)$|^(?:tcp|wss?):\/\/[^/]*:(\d+)(?:\/|$)/s.exec(endpoint) ?? []
  if (path !== undefined) attachment.endpoints.add(path)
  if (port !== undefined) attachment.endpoints.add(`${action === 'connect' ? '>' : '<'}${Number(port)}`)
}

/** Whether the addon has to infer the linger of a connection, because libzmq does not pass it. */
function mustInferLinger(): boolean {
  cachedMustInferLinger ??=
    !platform.isWindows && addon() !== null && !library().has('zmq_set_linger_handler')
  return cachedMustInferLinger
}

/**
 * Must be called just before a socket is closed. It may wait briefly for a handshake. With `'defer'`, the
 * addon closes the socket later instead, and this function returns false.
 */
export function prepareClose(socket: Pointer, handshake: 'defer' | 'wait'): boolean {
  const attachment = attachments.get(socket)
  if (!attachment) return true
  attachments.delete(socket)
  attachment.beforeClose?.()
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

function prepareDelivery(socket: Pointer, { endpoints, hasConnected }: Attachment): void {
  const type = typeOf(socket)
  if (type === -1 || TYPES_WITHOUT_DELIVERY.includes(type)) return
  const linger = readInteger(socket, LINGER) ?? 0
  for (const each of endpoints) addon()?.noteClosed(each, linger, type)
  // Otherwise the socket would linger for a connection that libzmq has abandoned
  if (hasConnected && linger !== 0) processCommands(socket)
}

/** Forgets a socket that another thread now owns. */
export function forgetAttachment(socket: Pointer): void {
  attachments.delete(socket)
}
