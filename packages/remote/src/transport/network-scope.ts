import { lookup } from 'node:dns/promises'
import { BlockList, isIP } from 'node:net'
import { AccessDenied } from '../common/errors.ts'
import { isLocal } from './curve.ts'

/** Where the peer of a connection may be: in this process, on this machine, or anywhere. */
export type NetworkScope = 'process' | 'machine' | 'anywhere'

const isInside = (endpoint: string): boolean => endpoint.startsWith('inproc:')

/** Where a peer may be that is connected by one of these endpoints. */
export function scopeOf(endpoints: readonly string[]): NetworkScope {
  if (endpoints.every(isInside)) return 'process'
  return endpoints.every(isLocal) ? 'machine' : 'anywhere'
}

/** Whether a peer in a scope reaches the same endpoint by the same name. */
export function reaches(where: NetworkScope, endpoint: string): boolean {
  if (isInside(endpoint)) return where === 'process'
  return where !== 'anywhere' || !isLocal(endpoint)
}

/** The error for a peer that names an endpoint which it cannot reach itself. */
export function outOfReach(endpoint: string): AccessDenied {
  return new AccessDenied(
    `Refused to connect to ${endpoint}: the peer that sent this address cannot reach it itself. Send an address that both sides can reach`,
  )
}

/** The addresses by which a machine reaches itself. IPv4 addresses that are written as IPv6 match, too. */
const own = new BlockList()
own.addSubnet('127.0.0.0', 8)
own.addSubnet('0.0.0.0', 8)
own.addAddress('::1', 'ipv6')
own.addAddress('::', 'ipv6')

/** Whether a network address leads to the machine itself. */
export function isLoopback(address: string): boolean {
  return isIP(address) !== 0 && own.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4')
}

const TCP = /^tcp:\/\/(?:\[([^\]]+)\]|([^[\]:]+)):(\d+)$/

/** Whether {@link resolve} would return the endpoint as it is. libzmq interprets unusual forms itself. */
export function isResolved(endpoint: string, reach: NetworkScope): boolean {
  const [, , name] = TCP.exec(endpoint) ?? []
  return reach !== 'anywhere' && (name === undefined || isIP(name) !== 0 || !/^[a-z\d][\w.-]*$/i.test(name))
}

/**
 * An endpoint for each network address that its host name has now, IPv4 first.
 *
 * @param reach - Where the peer is that has named the endpoint. A name can be made to lead to this machine at any time, so each lookup is checked.
 * @throws {@link AccessDenied} (rejects with) if a peer elsewhere has named this machine; what `lookup` of `node:dns` rejects with.
 */
export async function resolve(endpoint: string, reach: NetworkScope): Promise<string[]> {
  if (isResolved(endpoint, reach)) return [endpoint]
  const [, six, name = six, port] = TCP.exec(endpoint) ?? []
  const found = name === undefined ? [] : await lookup(name, { all: true })
  if (name === undefined || (reach === 'anywhere' && found.some(({ address }) => isLoopback(address))))
    throw new AccessDenied(`${endpoint} leads to this machine, and was named by a peer on another one`)
  const hosts = found
    .sort((one, other) => one.family - other.family)
    .map(({ address, family }) => (family === 6 ? `[${address}]` : address))
  return [...new Set(hosts)].map((host) => `tcp://${host}:${port}`)
}
