import { refuseInprocDisconnect } from '../guards/inproc.ts'
import { type AnyHandle, isOwned, onDestroy } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { readLastEndpoint } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'
import { detach } from './attached-addresses.ts'
import { markReleased } from './released-endpoints.ts'

/**
 * A bound endpoint, as the program wrote it and as libzmq resolved it. libzmq unbinds only the resolved form.
 */

interface BoundEndpoint {
  /** The address that the program passed, and the same address with the chosen port. */
  readonly requested: readonly string[]
  readonly resolved: string
}

/** A port that the system or CZMQ chooses: `*`, `!`, `*[60000-]`, 0. */
const WILDCARD_PORT = /:(?:[*!](?:\[[\d-]*\])?|0)(?=\/|$)/

const endpointsByHandle = new WeakMap<AnyHandle, BoundEndpoint[]>()

/** Records where a socket has just been bound, and returns the resolved endpoint. */
export function rememberBoundEndpoint(handle: AnyHandle, socket: Pointer, given: string): string {
  const resolved = readLastEndpoint(socket) || given
  const port = /:\d+(?=\/|$)/.exec(resolved)?.[0] ?? ''
  endpointsOf(handle, socket).push({ requested: [given, given.replace(WILDCARD_PORT, port)], resolved })
  return resolved
}

function endpointsOf(handle: AnyHandle, socket: Pointer): BoundEndpoint[] {
  const found = endpointsByHandle.get(handle)
  if (found) return found
  const endpoints: BoundEndpoint[] = []
  endpointsByHandle.set(handle, endpoints)
  if (isOwned(handle)) onDestroy(handle, () => releaseEndpoints(socket, endpoints))
  return endpoints
}

/**
 * Releases the endpoints of a socket that is about to close. An `inproc://` name is unbound here, which frees
 * it at once. Other endpoints are marked as released, so that the next bind waits until they are free.
 */
function releaseEndpoints(socket: Pointer, endpoints: BoundEndpoint[]): void {
  for (const { resolved } of endpoints) {
    if (resolved.startsWith('inproc://')) C.zmq_unbind(socket, resolved)
    else markReleased(resolved)
  }
}

/**
 * Unbinds a socket by calling `unbind` with the resolved endpoint. If the socket is connected to the address
 * instead of bound to it, this disconnects the socket.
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
  const endpoints = endpointsByHandle.get(handle) ?? []
  const index = endpoints.findLastIndex(
    ({ requested, resolved }) => requested.includes(address) || resolved === address,
  )
  const endpoint = endpoints[index]?.resolved ?? address
  if (index < 0) refuseInprocDisconnect(socket, address)
  detach(handle, endpoint, () => unbind(endpoint))
  if (index >= 0) {
    endpoints.splice(index, 1)
    markReleased(endpoint)
  }
  return endpoint
}
