import { networkInterfaces } from 'node:os'
import { invalidType, invalidValue } from '../../common/errors.ts'
import { monotonicTime } from '../../common/timers.ts'
import { failureOf } from '../../guards/failure.ts'
import { tryPort } from '../../raw/system/ports.ts'
import { countUdpSockets } from '../../raw/system/udp.ts'

/** Addresses of UDP sockets and their peers. */

const ANY = '0.0.0.0'
/** So long a socket may take to be bound; longer only if somebody else has just taken its port. */
const LONGEST_BINDING = 5000
/** Node's own `isIPv4` would load its network code at start. */
const IPV4 = /^(?:(?:25[0-5]|2[0-4]\d|1?\d?\d)\.){3}(?:25[0-5]|2[0-4]\d|1?\d?\d)$/

/**
 * The endpoint that a socket can be bound to, with a real port in place of `*`.
 *
 * @param endpoint - `udp://address:port`; the address may be `*`, the name of an interface, or a multicast group, with
 *   an interface and `;` before it.
 * @throws TypeError `ERR_INVALID_ARG_VALUE`
 * @throws {@link CzmqError} `EADDRINUSE`, `EADDRNOTAVAIL`, `EACCES`, `EMFILE`
 */
export function udpEndpoint(endpoint: string): string {
  const [, place = '', wanted = ''] = /^udp:\/\/(.+):(\d+|\*)$/.exec(endpoint) ?? []
  if (place === '') throw invalidValue('address', "must be like 'udp://127.0.0.1:5555'")
  const address = place.slice(place.indexOf(';') + 1)
  const shared = isMulticast(address) && wanted !== '*'
  // If that is impossible, libzmq would try forever. It shares any port, but only one socket gets what is sent there
  const port = tryPort(localAddress(address), wanted === '*' ? 0 : Number(wanted), {
    type: 'datagram',
    reuseAddress: shared,
  })
  if (port < 0) throw failureOf(-port, 'bind', { address: endpoint })
  return `udp://${place}:${port}`
}

/**
 * Has libzmq bind a socket, and waits until that is done: it answers before, and a datagram that comes in between is lost.
 * Where the system does not tell, it does not wait.
 *
 * @param endpoint - As {@link udpEndpoint} answers it.
 */
export function bindUdp(endpoint: string, bind: () => void): void {
  const [, place = '', port = ''] = /^udp:\/\/(.+):(\d+)$/.exec(endpoint) ?? []
  const address = localAddress(place.slice(place.indexOf(';') + 1))
  const before = countUdpSockets(address, Number(port))
  bind()
  if (before === null) return
  const until = monotonicTime() + LONGEST_BINDING
  const nothing = new Int32Array(new SharedArrayBuffer(4))
  while (countUdpSockets(address, Number(port)) === before && monotonicTime() < until)
    Atomics.wait(nothing, 0, 0, 1)
}

/** What libzmq would bind. Of a name that is no interface's it says so itself. */
function localAddress(address: string): string {
  if (isMulticast(address)) return ANY
  if (IPV4.test(address)) return address
  return networkInterfaces()[address]?.find(({ family }) => family === 'IPv4')?.address ?? ANY
}

function isMulticast(address: string): boolean {
  const first = Number.parseInt(address, 10)
  return IPV4.test(address) && first >= 224 && first <= 239
}

/**
 * The address of a peer, as `address:port`; as it is received it has a NUL at the end. libzmq drops messages to any
 * other.
 */
export function peerAddress(name: string, value: unknown): Uint8Array | string {
  if (typeof value !== 'string' && !Buffer.isBuffer(value) && !(value instanceof Uint8Array))
    throw invalidType(name, 'a string or a Uint8Array', value)
  const text = Buffer.from(value).toString('latin1').replace(/\0$/, '')
  const [, address = '', port = ''] = /^([\d.]+):(\d{1,5})$/.exec(text) ?? []
  if (!IPV4.test(address) || Number(port) < 1 || Number(port) > 65_535)
    throw invalidValue(name, "must be like '127.0.0.1:5555'")
  return text
}
