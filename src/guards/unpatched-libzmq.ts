// Rejects socket operations that are unsafe only in an unpatched libzmq: one without the fixes in
// `packages/native/patches`, such as the system's. The comments quote libzmq's assertion message, if there is one.

import { CzmqError } from '../common/errors.ts'
import { DISH, HEARTBEAT_IVL, MECHANISM, NULL, RADIO, TYPE, ZAP_DOMAIN } from '../raw/generated/constants.ts'
import { hasLongTopicBug, isPatched } from '../raw/io/libzmq-build.ts'
import { readInteger, readLastEndpoint, readText } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'

const PATCHED_LIBRARY_ADVICE = 'unset CZMQ_LIBRARY to use the patched libzmq'
/** The sizes of topics for which libzmq 4.3.4 sends a wrong frame size. */
const GARBLED_TOPIC_SIZES = { min: 246, max: 255 }

/**
 * Rejects a high-water mark after a bind or connect. libzmq also applies it to connections whose peer has
 * disconnected, which causes a segmentation fault.
 *
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseLateHighWaterMark(socket: Pointer): void {
  if (isPatched() || readLastEndpoint(socket) === '') return
  throw new CzmqError(
    'EBUSY',
    'With this libzmq, high-water marks can only be set before the socket is bound or connected',
  )
}

/**
 * Rejects a topic size that libzmq encodes incorrectly. The peer would miss this subscription and all later
 * ones.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseGarbledTopic(size: number): void {
  const { min, max } = GARBLED_TOPIC_SIZES
  if (size < min || size > max || !hasLongTopicBug()) return
  throw new CzmqError(
    'ENOTSUP',
    `This libzmq loses subscriptions of ${min} to ${max} bytes; choose another length, or ${PATCHED_LIBRARY_ADVICE}`,
  )
}

/**
 * Rejects UDP for RADIO and DISH in an unpatched libzmq. A DISH aborts on a datagram whose first byte is
 * above 127 (`udp_engine.cpp:520`), and a RADIO copies messages of any size into an 8192-byte buffer.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseUdpGroups(socket: Pointer, address: string): void {
  if (!address.startsWith('udp://') || isPatched()) return
  const type = readInteger(socket, TYPE)
  if (type !== RADIO && type !== DISH) return
  throw new CzmqError(
    'ENOTSUP',
    'libzmq can abort the process when RADIO and DISH sockets receive datagrams',
    {
      address,
    },
  )
}

/**
 * Rejects connecting through a SOCKS proxy. libzmq aborts if the proxy or its target refuses the connection
 * (`epoll.cpp:113`).
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseSocksProxy(address: string): void {
  if (isPatched()) return
  throw new CzmqError(
    'ENOTSUP',
    `This libzmq aborts the process if a SOCKS proxy refuses a connection; ${PATCHED_LIBRARY_ADVICE}`,
    { address },
  )
}

/**
 * Rejects a WebSocket endpoint that uses the NULL mechanism with a ZAP domain or with heartbeats. An
 * unpatched libzmq lets a peer choose a WebSocket protocol that has no security handshake. Such a peer is not
 * authenticated, and sending it a heartbeat aborts the process (`stream_engine_base.cpp`, `pull_and_encode`).
 * Peers that use libzmq never choose that protocol, but a web page can.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseOpenWebSocket(socket: Pointer, address: string): void {
  if (isPatched() || readInteger(socket, MECHANISM) !== NULL) return
  const hasDomain = readText(socket, ZAP_DOMAIN) !== ''
  if (!hasDomain && (readInteger(socket, HEARTBEAT_IVL) ?? 0) <= 0) return
  const fault = hasDomain
    ? 'lets web pages bypass authentication'
    : 'aborts when it sends a heartbeat to a web page'
  throw new CzmqError(
    'ENOTSUP',
    `At ${address}, this libzmq ${fault}. Use PLAIN or CURVE, or ${PATCHED_LIBRARY_ADVICE}`,
    { address },
  )
}
