import { refuseInprocDisconnect } from '../guards/inproc.ts'
import { type AnyHandle, isOwned, onDestroy, socketOf } from '../handles/handle.ts'
import { endWithLinger, isRegistered } from '../raw/closing/socket-lingers.ts'
import { C } from '../raw/index.ts'
import { Attachment, attachmentOf, type Endpoint } from '../raw/records/endpoints.ts'
import type { Pointer } from '../raw/types.ts'
import { isOwnedSocket } from './monitors.ts'
import { markReleased } from './released-endpoints.ts'

/** The steps of unbinding and disconnecting that all socket classes share. */

/** A port that the system or CZMQ chooses: `*`, `!`, `*[60000-]`, 0. */
const WILDCARD_PORT = /:(?:[*!](?:\[[\d-]*\])?|0)(?=\/|$)/

/** Other code closes these sockets without telling us, so their endpoints are kept with the handle. */
const borrowedAttachments = new WeakMap<AnyHandle, Attachment>()
const releasedAtClose = new WeakSet<Attachment>()

/** Returns the list of a socket's endpoints, whether or not this thread has opened the socket. */
export function attachmentFor(handle: AnyHandle, socket: Pointer): Attachment {
  if (isOwnedSocket(handle) || isRegistered(socket)) return attachmentOf(socket)
  return borrowedAttachments.getOrInsertComputed(handle, () => new Attachment())
}

/**
 * Releases the bound endpoints of a socket when it closes. An `inproc://` name is unbound then, which frees it at
 * once. Other endpoints are marked as released, so that the next bind waits until they are free.
 */
export function releaseAtClose(handle: AnyHandle, socket: Pointer): void {
  const attachment = attachmentFor(handle, socket)
  if (!isOwned(handle) || releasedAtClose.has(attachment)) return
  releasedAtClose.add(attachment)

  onDestroy(handle, () => {
    for (const { action, address } of attachment.endpoints.values()) {
      if (action !== 'bind') continue
      if (address.startsWith('inproc://')) C.zmq_unbind(socket, address)
      else markReleased(address)
    }
  })
}

/** Calls `end`, which unbinds or disconnects the socket from an address, and forgets that address. */
export function detach(handle: AnyHandle, address: string, end: () => void): void {
  const socket = socketOf(handle, 'socket')
  const attachment = attachmentFor(handle, socket)
  const isBound = attachment.find('bind', address) !== undefined
  // libzmq ends all endpoints with the address, but over inproc only the bound one
  if (!isBound || !address.startsWith('inproc:')) attachment.remove('connect', address)

  endWithLinger(socket, end)
  if (!isBound) return
  attachment.remove('bind', address)
  markReleased(address)
}

/**
 * Unbinds a socket by calling `unbind` with the resolved endpoint. If the socket is
 * connected to the address instead of bound to it, this disconnects the socket.
 *
 * @returns The resolved endpoint.
 * @throws {@link CzmqError} `ENOTSUP`, or the error that `unbind` throws.
 */
export function checkedUnbind(
  handle: AnyHandle,
  socket: Pointer,
  address: string,
  unbind: (endpoint: string) => void,
): string {
  const found = [...attachmentFor(handle, socket).endpoints.values()].findLast((each) =>
    isBoundAs(each, address),
  )
  if (!found) refuseInprocDisconnect(socket, address)
  const endpoint = found?.bound?.resolved ?? address
  detach(handle, found?.address ?? address, () => unbind(endpoint))
  return endpoint
}

/** A program may name a bound endpoint as it has written it, also with the chosen port, or as libzmq does. */
function isBoundAs({ bound }: Endpoint, name: string): boolean {
  if (!bound) return false
  const port = /:\d+(?=\/|$)/.exec(bound.resolved)?.[0] ?? ''
  return [bound.resolved, bound.requested, bound.requested.replace(WILDCARD_PORT, port)].includes(name)
}
