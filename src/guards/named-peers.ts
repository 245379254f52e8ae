import { CzmqError } from '../common/errors.ts'
import { IMMEDIATE, ROUTER, TYPE } from '../raw/generated/constants.ts'
import { hasPeer } from '../raw/io/known-peers.ts'
import { readInteger, readLastEndpoint } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * Peers that a ROUTER or a STREAM socket names when it connects. If a peer of a ROUTER has the same id already, of its own
 * choice, libzmq ends the process: `!has_out_pipe (routing_id) (router.cpp:463)`.
 */

const INSIDE = 'inproc://'
/** The ids that libzmq keeps for the next connection of each socket. */
const expected = new Map<Pointer, Uint8Array>()

/** ROUTERs that may have peers outside of the process. */
const outside = new Set<Pointer>()

/** Remembers whether a socket can have peers outside of the process. */
export function notePeersOf(socket: Pointer, address: string): void {
  if (!address.startsWith(INSIDE) && readInteger(socket, TYPE) === ROUTER) outside.add(socket)
}

/**
 * Refuses a routing id that a peer has.
 *
 * @throws {@link CzmqError} `EADDRINUSE`
 */
export function refuseTakenId(socket: Pointer, id: Uint8Array): void {
  if (readInteger(socket, TYPE) !== ROUTER) return
  const isInside = !outside.has(socket) && readLastEndpoint(socket).startsWith(INSIDE)
  if (!hasPeer(socket, id, isInside)) return
  throw new CzmqError('EADDRINUSE', 'Another peer of this socket has that routing id. Choose another one.')
}

/** Remembers an id that libzmq has been given for the next connection. */
export function expectPeer(socket: Pointer, id: Uint8Array): void {
  expected.set(socket, id)
}

/** A new socket may have the address of one that was closed. */
export function forgetPeersOf(socket: Pointer): void {
  expected.delete(socket)
  outside.delete(socket)
}

/** {@link refuseTakenId} for a socket that connects: a peer may have come since its id was set. */
export function refuseTakenExpectedId(socket: Pointer): void {
  const id = expected.get(socket)
  if (id) refuseTakenId(socket, id)
}

/** After a connection: libzmq has given the expected id to its peer. With `immediate` it names nobody, and keeps the id. */
export function noteConnected(socket: Pointer): void {
  if (readInteger(socket, IMMEDIATE) !== 1) expected.delete(socket)
}
