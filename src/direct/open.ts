import { getSystemErrorName } from 'node:util'
import { CzmqError, type ErrorCode } from '../index.ts'
import { Connection, type ConnectionLimits } from './connection.ts'
import { type Endpoint, formatEndpoint } from './endpoint.ts'
import { Listener } from './listener.ts'
import { findReactor, type NativeSocket, type Reactor, type Settings } from './reactor.ts'
import { DEALER, ROUTER, VERSION_SIZE } from './zmtp/handshake.ts'

/**
 * The interval in milliseconds at which the addon's I/O thread runs its periodic work, such as sending
 * heartbeats (`native/direct/io-thread.c`).
 */
export const TICK = 50

/** The settings and limits of a connection, or of all connections of a listener. */
export type DirectOptions = Omit<Settings, 'awaited'> & ConnectionLimits

/** Whether this thread can use direct sockets. */
export function isAvailable(): boolean {
  return findReactor() !== null
}

/**
 * Starts connecting a DEALER to an IP address or a path. The caller owns the connection.
 *
 * @param greeting - `'eager'` sends the greeting and READY at once, which saves two round trips. `'stepwise'`
 *   waits for the start of the peer's greeting, as peers older than ZMTP 3.0 require. A libzmq peer with
 *   CURVE needs `'stepwise'` too; otherwise it disconnects before it has sent the name of its mechanism.
 * @throws {@link CzmqError} with the system's error code.
 */
export function connect(
  endpoint: Endpoint,
  options: DirectOptions,
  greeting: 'eager' | 'stepwise',
): Connection {
  const reactor = requireReactor()
  const settings = toNativeSettings(options, greeting === 'eager' ? 0 : VERSION_SIZE + 1)
  const socket = reactor.native.connect(
    reactor.notifier,
    endpoint.host,
    endpoint.port,
    DEALER.opening,
    settings,
  )
  return new Connection(reactor, checkOpened(socket, 'connect', endpoint), DEALER, options)
}

/**
 * Listens as a ROUTER. For IPC, the path must not exist yet. The caller owns the listener.
 *
 * @throws {@link CzmqError} with the system's error code.
 */
export function listen(endpoint: Endpoint, options: DirectOptions): Listener {
  const reactor = requireReactor()
  const settings = toNativeSettings(options, VERSION_SIZE)
  const opened = reactor.native.listen(
    reactor.notifier,
    endpoint.host,
    endpoint.port,
    ROUTER.opening,
    settings,
  )
  const socket = checkOpened(opened, 'bind', endpoint)
  const address = formatEndpoint({ ...endpoint, port: reactor.native.port(socket) })
  return new Listener(reactor, socket, address, options)
}

function toNativeSettings(options: DirectOptions, awaited: number): Settings {
  const { heartbeatInterval, heartbeatTimeout, heartbeatTimeToLive, linger } = options
  return { heartbeatInterval, heartbeatTimeout, heartbeatTimeToLive, linger, awaited }
}

function requireReactor(): Reactor {
  const reactor = findReactor()
  if (!reactor) throw new CzmqError('ENOTSUP', 'Direct sockets need Linux and the addon')
  return reactor
}

function checkOpened(socket: NativeSocket | number, syscall: string, endpoint: Endpoint): NativeSocket {
  if (typeof socket !== 'number') return socket
  const code = getSystemErrorName(socket) as ErrorCode
  const address = formatEndpoint(endpoint)
  throw new CzmqError(code, `${syscall} ${code} ${address}`, { errno: -socket, syscall, address })
}
