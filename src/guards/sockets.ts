import { integer } from '../common/arguments.ts'
import { CzmqError, invalidType, invalidValue } from '../common/errors.ts'
import {
  CONFLATE,
  DGRAM,
  DISH,
  HEARTBEAT_IVL,
  IMMEDIATE,
  MECHANISM,
  NULL,
  PUB,
  RADIO,
  RCVHWM,
  RCVMORE,
  SNDHWM,
  SOCKS_PROXY,
  STREAM,
  SUB,
  TYPE,
  XSUB,
  ZAP_DOMAIN,
} from '../raw/generated/constants.ts'
import { C } from '../raw/index.ts'
import { hasLongTopicBug, isPatched } from '../raw/io/libzmq-build.ts'
import { readBytes, readInteger, readLastEndpoint } from '../raw/io/socket-option-access.ts'
import { hasSpareDescriptors } from '../raw/system/headroom.ts'
import { ZAP_ENDPOINT } from '../raw/threads/zap-address.ts'
import type { Pointer } from '../raw/types.ts'
import { failure } from './failure.ts'
import { refuseDisconnectInside } from './inproc.ts'
import { refuseShortLimit } from './message-limit.ts'
import { notePeersOf, refuseTakenExpectedId } from './named-peers.ts'
import { refuseServerWithoutDomain } from './server-authentication.ts'

/**
 * What makes libzmq end the process, and is refused before. Each was seen with libzmq 4.3.4; where it says so in a
 * message of its own, that is named.
 */

const ZAP_TYPES = ['REP', 'ROUTER', 'SERVER']
const USE_PACKAGE = 'use the library in the native package of czmq'
const WEBSOCKET = /^wss?:/
const LONGEST_SUBSCRIPTION = 65_535
/** The longest name of a group of RADIO and DISH sockets in bytes. */
export const LARGEST_GROUP = 255
/** The sizes of topics for which libzmq 4.3.4 sends a wrong frame size. */
const GARBLED_TOPICS = { least: 246, most: 255 }
/** A longer address does not fit into a request for SOCKS (`socks.cpp`) or a WebSocket (`ws_engine.cpp`). */
const LONGEST_PROXIED = 255
const LONGEST_WEBSOCKET = 4096

/** What a socket cannot be bound to. */
export function refuseBind(socket: Pointer, address: string): void {
  refuseAttaching(socket, address)
  refuseZapEndpoint(socket, address)
  warnOfOpenWebSocket(socket, address)
  refuseStreamInside(socket, address)
  refuseUdpGroups(socket, address)
  refuseThreadSafeInside(socket, address)
  requireDescriptors('zmq_bind', address)
}

/** What a socket cannot be connected to. */
export function refuseConnect(socket: Pointer, address: string): void {
  refuseAttaching(socket, address)
  refuseTakenExpectedId(socket)
  refuseSocksProxy(socket, address)
  if (WEBSOCKET.test(address)) refuseLongAddress(address, LONGEST_WEBSOCKET)
  refuseUdpGroups(socket, address)
  refuseThreadSafeInside(socket, address)
  refuseStreamInside(socket, address)
  refuseConflatingPublisher(socket, address)
  // From an address of this host, whose name is looked up as for binding
  if (address.includes(';')) requireDescriptors('zmq_connect', address)
}

/** What holds for binding and connecting. */
function refuseAttaching(socket: Pointer, address: string): void {
  refuseServerWithoutDomain(socket)
  refuseShortLimit(socket, address)
  notePeersOf(socket, address)
}

/**
 * Binding asks for the names of interfaces: `Too many open files (ip_resolver.cpp:542)`.
 *
 * @throws {@link CzmqError} `EMFILE`
 */
export function requireDescriptors(syscall: string, address: string): void {
  if (!address.startsWith('inproc://') && !hasSpareDescriptors()) throw failure(syscall, { address })
}

/**
 * A connection cannot end while a message of it is received: `!_more (fq.cpp:112)`.
 *
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseDisconnect(socket: Pointer, address: string): void {
  refuseDisconnectInside(socket, address)
  if (readInteger(socket, RCVMORE) !== 1) return
  throw new CzmqError(
    'EBUSY',
    'Receive the remaining frames of the current message before you disconnect the socket',
    { address },
  )
}

/**
 * Without our patch, a high-water mark is told to all connections, also to those whose peer has gone, and that is a segmentation fault.
 * A connection that was made while `immediate` was set, and breaks when it is not, ends the process:
 * `false (socket_base.cpp:1673)`; subscribers alone do not mind.
 *
 * @throws {@link CzmqError} `EBUSY`
 */
export function refuseLateOption(socket: Pointer, option: number): void {
  if (option !== SNDHWM && option !== RCVHWM && option !== IMMEDIATE) return
  if ((option !== IMMEDIATE && isPatched()) || readLastEndpoint(socket) === '') return
  if (option !== IMMEDIATE)
    throw late('With this libzmq, high-water marks can only be set before the socket is bound or connected')
  if (readInteger(socket, IMMEDIATE) !== 1 || [SUB, XSUB].includes(readInteger(socket, TYPE) ?? -1)) return
  throw late('immediate is set, and cannot be changed any more once the socket is bound or connected')
}

function late(message: string): CzmqError {
  return new CzmqError('EBUSY', message)
}

/**
 * A socket that conflates keeps one frame, not one message. When a connection breaks between two frames, that ends the
 * process: `session_base.cpp:260`.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseParts(socket: Pointer): void {
  if (readInteger(socket, CONFLATE) !== 1) return
  throw new CzmqError('ENOTSUP', 'A socket that conflates sends messages of one frame only')
}

/** libzmq keeps subscriptions in a tree as deep as they are long, and destroys it recursively; 200 kB are too much. */
export function refuseLongSubscription(name: string, prefix: Uint8Array): void {
  if (prefix.length > LONGEST_SUBSCRIPTION) {
    throw invalidValue(name, `must have at most ${LONGEST_SUBSCRIPTION} bytes; it has ${prefix.length}`)
  }
  refuseGarbledTopic(prefix.length)
}

/**
 * The peer would miss this subscription, and those that follow it.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function refuseGarbledTopic(size: number): void {
  const { least, most } = GARBLED_TOPICS
  if (size < least || size > most || !hasLongTopicBug()) return
  throw new CzmqError(
    'ENOTSUP',
    `This libzmq loses subscriptions of ${least} to ${most} bytes; choose another length, or ${USE_PACKAGE}`,
  )
}

/** A STREAM socket has TCP peers only: `stream.cpp:201`. */
function refuseStreamInside(socket: Pointer, address: string): void {
  if (address.startsWith('inproc://') && readInteger(socket, TYPE) === STREAM) {
    throw invalidValue('address', 'must be tcp:// for a STREAM socket')
  }
}

/** `ok (ctx.cpp:809)` */
function refuseConflatingPublisher(socket: Pointer, address: string): void {
  if (!address.startsWith('inproc://') || readInteger(socket, TYPE) !== PUB) return
  if (readInteger(socket, CONFLATE) === 1) {
    throw invalidValue('address', 'must not be inproc:// for a PUB socket that conflates; bind it instead')
  }
}

/** Another type of socket cannot be bound to the endpoint of authentication (RFC 27). */
function refuseZapEndpoint(socket: Pointer, address: string): void {
  if (address === ZAP_ENDPOINT && !ZAP_TYPES.includes(C.zsocket_type_str(socket))) {
    throw invalidValue('address', `${ZAP_ENDPOINT} is for sockets of type ${ZAP_TYPES.join(', ')} only`)
  }
}

/**
 * Without our patch, a datagram that begins with a byte above 127 ends the process of a DISH (`udp_engine.cpp:520`); a RADIO copies messages
 * of any size to 8192 bytes of memory.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
function refuseUdpGroups(socket: Pointer, address: string): void {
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
 * Two sockets of the process that several threads may use lock each other out: each holds its lock while it waits for
 * the other's, for example when one is closed and the other receives. And whoever receives that a DISH joins a group
 * ends the process unless it is a RADIO (`msg.cpp:426`), but inside the process sockets do not ask for their types.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
function refuseThreadSafeInside(socket: Pointer, address: string): void {
  if (!address.startsWith('inproc://') || (readInteger(socket, TYPE) ?? 0) <= STREAM) return
  throw new CzmqError('ENOTSUP', 'libzmq can hang when draft sockets connect over inproc://; use ipc://', {
    address,
  })
}

/** The highest socket type that libzmq knows: CHANNEL. */
const LAST_TYPE = 20

/**
 * A socket type that the loaded library can make.
 *
 * @throws TypeError, RangeError
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL`, `ENOTSUP`
 */
export function socketType(name: string, value: unknown): number {
  if (typeof value !== 'number') throw invalidType(name, 'a socket type like zmq.PUSH', value)
  const type = integer(name, value, 0, LAST_TYPE)
  refuseMissingDraft(type)
  refuseDatagrams(type)
  return type
}

/**
 * libzmq ends the process when a DGRAM socket sends and is not bound, copies what it sends to 8192 bytes of memory, and
 * binds a taken port for ever. The class `Datagram` of the asynchronous sockets asks first.
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
function refuseDatagrams(type: number): void {
  if (type !== DGRAM) return
  throw new CzmqError('ENOTSUP', 'libzmq can abort the process with DGRAM sockets; use Datagram')
}

/**
 * A libzmq without drafts makes sockets of draft types, and aborts when they meet a peer (`mechanism.cpp:118`).
 *
 * @throws {@link CzmqError} `ERR_CZMQ_SYMBOL`
 */
function refuseMissingDraft(type: number): void {
  if (type <= STREAM || C.zmq_has('draft') === 1) return
  throw new CzmqError(
    'ERR_CZMQ_SYMBOL',
    `The loaded libzmq has no draft sockets, and type ${type} is a draft`,
  )
}

/**
 * Without our patch, every libzmq aborts after a SOCKS proxy, or the target behind it, has refused a connection (`epoll.cpp:113`).
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
function refuseSocksProxy(socket: Pointer, address: string): void {
  if (!address.startsWith('tcp://') || (readBytes(socket, SOCKS_PROXY)?.length ?? 0) <= 1) return
  if (isPatched()) {
    refuseLongAddress(address, LONGEST_PROXIED)
    return
  }
  throw new CzmqError(
    'ENOTSUP',
    `This libzmq aborts the process when a SOCKS proxy refuses; ${USE_PACKAGE}`,
    {
      address,
    },
  )
}

function refuseLongAddress(address: string, most: number): void {
  if (Buffer.byteLength(address) > most) throw invalidValue('address', `must have at most ${most} bytes`)
}

/**
 * Without our patch, a WebSocket peer can choose a protocol without a mechanism. It is then not authenticated, and a heartbeat
 * to it aborts the process (`stream_engine_base.cpp`, `pull_and_encode`). Peers that use libzmq never choose it.
 */
function warnOfOpenWebSocket(socket: Pointer, address: string): void {
  if (!WEBSOCKET.test(address) || isPatched() || readInteger(socket, MECHANISM) !== NULL) return
  const hasDomain = (readBytes(socket, ZAP_DOMAIN)?.length ?? 0) > 1
  if (!hasDomain && (readInteger(socket, HEARTBEAT_IVL) ?? 0) <= 0) return
  const fault = hasDomain
    ? 'lets web pages bypass authentication'
    : 'aborts when it sends a heartbeat to a web page'
  process.emitWarning(`At ${address}, this libzmq ${fault}. Use PLAIN or CURVE, or ${USE_PACKAGE}`)
}
