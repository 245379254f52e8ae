import { refuseDisconnectInside } from '../guards/inproc.ts'
import { type AnyHandle, isOwned, onDestroy } from '../handles/handle.ts'
import { C } from '../raw/index.ts'
import { readLastEndpoint } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'
import { forgetAddress } from './attached-addresses.ts'
import { giveUp } from './released-endpoints.ts'

/**
 * A bound endpoint, as the program wrote it and as libzmq resolved it. libzmq unbinds only the resolved form.
 */

interface Bound {
  /** The address that the program passed, and the same address with the chosen port. */
  readonly written: readonly string[]
  readonly real: string
}

/** A port that the system or CZMQ chooses: `*`, `!`, `*[60000-]`, 0. */
const CHOSEN_PORT = /:(?:[*!](?:\[[\d-]*\])?|0)(?=\/|$)/

const known = new WeakMap<AnyHandle, Bound[]>()

/** Remembers where a socket was bound just now, and returns the real endpoint. */
export function noteBound(handle: AnyHandle, socket: Pointer, given: string): string {
  const real = readLastEndpoint(socket) || given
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

/**
 * Releases the endpoints of a socket that is about to close. Unbinding an `inproc://` name first frees it at
 * once.
 */
function leave(socket: Pointer, endpoints: Bound[]): void {
  for (const { real } of endpoints) {
    if (real.startsWith('inproc://')) C.zmq_unbind(socket, real)
    else giveUp(real)
  }
}

/**
 * Unbinds a socket by calling `unbind` with the resolved endpoint. If the socket is connected to the address
 * instead of bound to it, this disconnects the socket.
 *
 * @returns The resolved endpoint.
 * @throws {@link CzmqError} `ENOTSUP`, or the error that `unbind` throws.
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
