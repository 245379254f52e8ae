import { refuseDisconnectInside } from '../guards/inproc.ts'
import { type AnyHandle, isOwned, onDestroy } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import type { Pointer } from '../raw/types.ts'
import { forgetAddress } from './attached-addresses.ts'
import { giveUp } from './released-endpoints.ts'

/** Where sockets are bound: as the program has said it, and as libzmq knows it, which takes nothing else for `unbind`. */

interface Bound {
  /** The address that the program has given, and the same with the port that was found for it. */
  readonly written: readonly string[]
  readonly real: string
}

/** A port that the system or CZMQ chooses: `*`, `!`, `*[60000-]`, 0. */
const CHOSEN_PORT = /:(?:[*!](?:\[[\d-]*\])?|0)(?=\/|$)/

const known = new WeakMap<AnyHandle, Bound[]>()

/** Remembers where a socket was bound just now, and returns the real endpoint. */
export function noteBound(handle: AnyHandle, socket: Pointer, given: string): string {
  const real = C.zsock_last_endpoint(socket) ?? given
  const port = /:\d+(?=\/|$)/.exec(real)?.[0] ?? ''
  endpointsOf(handle, socket).push({ written: [given, given.replace(CHOSEN_PORT, port)], real })
  return real
}

function endpointsOf(handle: AnyHandle, socket: Pointer): Bound[] {
  const found = known.get(handle)
  if (found) return found
  const endpoints: Bound[] = []
  known.set(handle, endpoints)
  if (isOwned(handle)) onDestroy(handle, () => leave(socket, endpoints))
  return endpoints
}

/** A name inside the process is free at once if it is given up before the socket is closed. */
function leave(socket: Pointer, endpoints: Bound[]): void {
  for (const { real } of endpoints) {
    if (real.startsWith('inproc://')) C.zmq_unbind(socket, real)
    else giveUp(real)
  }
}

/**
 * Unbinds a socket by `unbind`, which is given the endpoint as libzmq knows it. To unbind what is connected, and not
 * bound, is to disconnect.
 *
 * @returns That endpoint.
 * @throws {@link CzmqError} `ENOTSUP`; what `unbind` throws.
 */
export function unbinding(
  handle: AnyHandle,
  socket: Pointer,
  address: string,
  unbind: (endpoint: string) => void,
): string {
  const endpoints = known.get(handle) ?? []
  const index = endpoints.findLastIndex(({ written, real }) => written.includes(address) || real === address)
  const endpoint = endpoints[index]?.real ?? address
  if (index < 0) refuseDisconnectInside(socket, address)
  forgetAddress(handle, endpoint)
  unbind(endpoint)
  if (index >= 0) {
    endpoints.splice(index, 1)
    giveUp(endpoint)
  }
  return endpoint
}
