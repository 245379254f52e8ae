import type { LookupAddress } from 'node:dns'
import { lookup } from 'node:dns/promises'
import { once } from 'node:events'
import { connect, type LookupFunction, type Socket } from 'node:net'
import { networkInterfaces } from 'node:os'
import { type ConnectionOptions, connect as connectTls } from 'node:tls'
import { AccessDenied } from '../../common/errors.ts'
import { leadsToThisMachine } from '../../transport/network-scope.ts'
import { formatLocation, type Location } from '../uri.ts'

/** Whether the peer of a socket may be on another machine. */
export function isRemote({ remoteAddress, localAddress }: Socket): boolean {
  if (remoteAddress === undefined || remoteAddress === localAddress || leadsToThisMachine(remoteAddress))
    return false
  const address = remoteAddress.replace(/^::ffff:(?=\d+\.)/, '')
  return !listLocalAddresses().includes(address)
}

function listLocalAddresses(): string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((list = []) => list.map((each) => each.address))
  } catch {
    // Some sandboxes do not list interfaces
    return []
  }
}

/**
 * Throws if a location is a loopback address or a Unix socket. Used for locations that a peer on another
 * machine has sent. `addresses` are the IP addresses that the location's host resolves to.
 */
export function checkNotLoopback(location: Location, addresses: readonly LookupAddress[] = []): void {
  const hosts = 'path' in location ? null : [location.host, ...addresses.map((each) => each.address)]
  if (hosts?.every((each) => each !== 'localhost' && !leadsToThisMachine(each.replace(/%.*/, '')))) return
  throw new AccessDenied(
    `Refused to connect to ${formatLocation(location)}: a peer on another machine sent a local address. Pyro daemons advertise localhost unless they are given a host: Daemon(host=…)`,
  )
}

export interface DialOptions {
  readonly tls?: ConnectionOptions | undefined
  /** Whether the location was sent by a peer on another machine. */
  readonly isNamedRemotely: boolean
  /** Aborting this signal destroys the socket, even after it has connected. */
  readonly signal: AbortSignal
}

/**
 * The read buffer that all sockets share through the `onread` option. Without that option, Node allocates 64
 * KiB for each read, and passes the data through a stream.
 */
const READ_BUFFER = Buffer.allocUnsafeSlow(256 * 1024)

/** Opens a socket. */
export async function dial(location: Location, options: DialOptions): Promise<Socket> {
  const { tls, isNamedRemotely, signal } = options
  const lookupOptions = isNamedRemotely
    ? { lookup: await createCheckedLookup(location), autoSelectFamily: true }
    : {}
  signal.throwIfAborted()
  const callback = (size: number): boolean => socket.emit('data', Buffer.from(READ_BUFFER.subarray(0, size)))
  const socketOptions = { ...location, ...lookupOptions, onread: { buffer: READ_BUFFER, callback } }
  const socket: Socket = tls ? connectTls({ ...tls, ...socketOptions }) : connect(socketOptions)
  signal.addEventListener('abort', () => socket.destroy(signal.reason as Error), { once: true })
  await once(socket, tls ? 'secureConnect' : 'connect')
  return socket.setNoDelay().setKeepAlive(true, 30_000)
}

/**
 * Resolves a location's host, and checks that it is not a loopback address. Returns a `lookup` function that
 * gives the socket those same addresses, because a second DNS lookup could return unchecked ones.
 */
async function createCheckedLookup(location: Location): Promise<LookupFunction> {
  checkNotLoopback(location)
  const addresses = 'host' in location ? await lookup(location.host, { all: true }) : []
  checkNotLoopback(location, addresses)
  return (_host, _options, done) => process.nextTick(done, null, addresses)
}
