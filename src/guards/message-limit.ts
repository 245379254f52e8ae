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
import { readZapOptions } from '../raw/records/zap-servers.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * Implements `maxMessageSize`. In this package, the option limits the size of a frame's content. libzmq
 * applies it to frames on the wire instead, which include handshake commands and encryption overhead. So this
 * module raises the limit by the overhead. It does so only during a bind or connect, because that is when
 * libzmq copies the socket's options.
 */

/**
 * The bytes that a security mechanism adds to each frame. CURVE adds an 8-byte name, an 8-byte nonce, a flag
 * and a 16-byte authenticator. GSSAPI adds 13 bytes, plus at most 72 for the Kerberos encryption types in
 * use.
 */
const FRAME_OVERHEAD_BYTES: Readonly<Record<number, number>> = { [CURVE]: 33, [GSSAPI]: 85 }

/**
 * The minimum size of the properties that a peer sends in its handshake, indexed by this socket's type. The
 * property `Socket-Type` takes 16 bytes plus the name of the peer's type. A REQ peer also sends an empty
 * `Identity` of 13 bytes, which is why REP and ROUTER sockets need more.
 */
const PROPERTY_BYTES: Readonly<Record<number, number>> = {
  [REQ]: 19,
  [DEALER]: 19,
  [REP]: 32,
  [ROUTER]: 32,
  [PUB]: 19,
  [SUB]: 19,
  [XPUB]: 19,
  [XSUB]: 19,
}
/** The minimum size for all other socket types, whose peers have type names of at least 4 letters. */
const DEFAULT_PROPERTY_BYTES = 20

/** The size of the largest handshake command that each side receives, excluding the peer's properties. */
const HANDSHAKE_BYTES: Readonly<Record<number, { server: number; client: number }>> = {
  [NULL]: { server: 6, client: 6 },
  [PLAIN]: { server: 9, client: 6 },
  [CURVE]: { server: 257, client: 30 },
}
/** The size of CURVE's WELCOME command, which has no properties. */
const CURVE_WELCOME_BYTES = 168

/**
 * Rejects a limit that is too small for the handshake, because no peer could ever connect.
 *
 * @throws RangeError `ERR_OUT_OF_RANGE`
 */
export function refuseShortLimit(socket: Pointer, address: string): void {
  const limit = Number(readInt64(socket, MAXMSGSIZE) ?? -1)
  if (limit < 0 || address.startsWith('inproc://')) return
  const minLimit = getHandshakeSize(socket) - getFrameOverhead(socket)
  if (limit < minLimit)
    throw outOfRange(
      'maxMessageSize',
      `at least ${minLimit}, which the handshake of this socket needs`,
      limit,
    )
}

function getHandshakeSize(socket: Pointer): number {
  const mechanism = readInteger(socket, MECHANISM) ?? NULL
  const type = readInteger(socket, TYPE) ?? 0
  const sizes = HANDSHAKE_BYTES[mechanism]
  if (!sizes || type === STREAM) return 0
  const properties = PROPERTY_BYTES[type] ?? DEFAULT_PROPERTY_BYTES
  if (readZapOptions(socket).isServer) return sizes.server + properties
  return Math.max(sizes.client + properties, mechanism === CURVE ? CURVE_WELCOME_BYTES : 0)
}

function getFrameOverhead(socket: Pointer): number {
  return FRAME_OVERHEAD_BYTES[readInteger(socket, MECHANISM) ?? NULL] ?? 0
}

/**
 * Runs `attach`, which binds or connects, with the limit raised by the mechanism's overhead. Preserves the
 * errno that `attach` sets.
 */
export function withWireLimit<Result>(socket: Pointer, attach: () => Result): Result {
  const limit = readInt64(socket, MAXMSGSIZE) ?? -1n
  const overhead = limit < 0n ? 0 : getFrameOverhead(socket)
  if (overhead === 0) return attach()
  writeInt64(socket, MAXMSGSIZE, limit + BigInt(overhead))
  try {
    return attach()
  } finally {
    preserveErrno(() => writeInt64(socket, MAXMSGSIZE, limit))
  }
}
