import { outOfRange } from '../common/errors.ts'
import {
  CURVE,
  DEALER,
  GSSAPI,
  MAXMSGSIZE,
  MECHANISM,
  NULL,
  PLAIN,
  PUB,
  REP,
  REQ,
  ROUTER,
  STREAM,
  SUB,
  TYPE,
  XPUB,
  XSUB,
} from '../raw/generated/constants.ts'
import { readInt64, readInteger, writeInt64 } from '../raw/io/socket-option-access.ts'
import { preserveErrno } from '../raw/library/errno.ts'
import { isServer } from '../raw/threads/zap-servers.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * The limit of `maxMessageSize`. libzmq compares it with the frames on the wire: those of the handshake, and encrypted ones.
 * Here it means the bytes that a program sends. libzmq copies the options of a socket when it is bound or connected, so
 * only then it is given the limit of the wire.
 */

/**
 * What a mechanism adds to each frame. CURVE: a name of 8 bytes, a nonce of 8, a flag, and 16 of the box. GSSAPI: 13 bytes,
 * and at most 72 by the encryption types of Kerberos that are in use.
 */
const ADDED: Readonly<Record<number, number>> = { [CURVE]: 33, [GSSAPI]: 85 }

/**
 * The properties in the shortest handshake of a peer, by the socket's own type: `Socket-Type` has 16 bytes and the name, and REQ
 * sends an empty `Identity` of 13 bytes, too. So a REQ can have a lower limit than a REP.
 */
const PROPERTIES: Readonly<Record<number, number>> = {
  [REQ]: 19,
  [DEALER]: 19,
  [REP]: 32,
  [ROUTER]: 32,
  [PUB]: 19,
  [SUB]: 19,
  [XPUB]: 19,
  [XSUB]: 19,
}
/** The same for all other types, whose peers have names of 4 letters or more. */
const OTHER_PROPERTIES = 20

/** The largest command that each end gets in a handshake, without the properties of the peer. */
const HANDSHAKES: Readonly<Record<number, { server: number; client: number }>> = {
  [NULL]: { server: 6, client: 6 },
  [PLAIN]: { server: 9, client: 6 },
  [CURVE]: { server: 257, client: 30 },
}
/** The command WELCOME of CURVE, which has no properties. */
const CURVE_WELCOME = 168

/**
 * Refuses a limit that no handshake fits in, so that no peer could ever connect.
 *
 * @throws RangeError `ERR_OUT_OF_RANGE`
 */
export function refuseShortLimit(socket: Pointer, address: string): void {
  const limit = Number(readInt64(socket, MAXMSGSIZE) ?? -1)
  if (limit < 0 || address.startsWith('inproc://')) return
  const least = handshakeSize(socket) - added(socket)
  if (limit < least)
    throw outOfRange('maxMessageSize', `at least ${least}, which the handshake of this socket needs`, limit)
}

function handshakeSize(socket: Pointer): number {
  const mechanism = readInteger(socket, MECHANISM) ?? NULL
  const type = readInteger(socket, TYPE) ?? 0
  const sizes = HANDSHAKES[mechanism]
  if (!sizes || type === STREAM) return 0
  const properties = PROPERTIES[type] ?? OTHER_PROPERTIES
  if (isServer(socket)) return sizes.server + properties
  return Math.max(sizes.client + properties, mechanism === CURVE ? CURVE_WELCOME : 0)
}

function added(socket: Pointer): number {
  return ADDED[readInteger(socket, MECHANISM) ?? NULL] ?? 0
}

/** Binds or connects by `attach`, during which libzmq has the limit of the wire. Leaves errno as `attach` does. */
export function withWireLimit<Result>(socket: Pointer, attach: () => Result): Result {
  const limit = readInt64(socket, MAXMSGSIZE) ?? -1n
  const more = limit < 0n ? 0 : added(socket)
  if (more === 0) return attach()
  writeInt64(socket, MAXMSGSIZE, limit + BigInt(more))
  try {
    return attach()
  } finally {
    preserveErrno(() => writeInt64(socket, MAXMSGSIZE, limit))
  }
}
