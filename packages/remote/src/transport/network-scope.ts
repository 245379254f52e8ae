import { lookup } from 'node:dns/promises'
import { BlockList, isIP } from 'node:net'
import { AccessDenied } from '../common/errors.ts'
import { isLocal } from './curve.ts'

/** Where the peer of a connection may be: in this process, on this machine, or anywhere. */
export type NetworkScope = 'process' | 'machine' | 'anywhere'

const isInproc = (endpoint: string): boolean => endpoint.startsWith('inproc:')

/** Returns the widest scope of a peer that is connected through one of these endpoints. */
export function scopeOf(endpoints: readonly string[]): NetworkScope {
  if (endpoints.every(isInproc)) return 'process'
  return endpoints.every(isLocal) ? 'machine' : 'anywhere'
}

/**
 * Whether a peer in this scope can reach the same socket as we do through this endpoint. For example,
 * `tcp://127.0.0.1:2012` would lead a peer on another machine to its own machine.
 */
export function canReach(scope: NetworkScope, endpoint: string): boolean {
  if (isInproc(endpoint)) return scope === 'process'
  return scope !== 'anywhere' || !isLocal(endpoint)
}

/** Returns the error for a peer that names an endpoint which it cannot reach itself. */
export function createOutOfReachError(endpoint: string): AccessDenied {
  return new AccessDenied(
    `Refused to connect to ${endpoint}: the peer that sent this address cannot reach it itself. Send an address that both sides can reach`,
  )
}

/** Created on first use, so that importing the package does not load `node:net`. */
let ownAddresses: BlockList | undefined

/** Lists the addresses by which a machine reaches itself. IPv4-mapped IPv6 addresses match, too. */
function listOwnAddresses(): BlockList {
  const addresses = new BlockList()
  addresses.addSubnet('127.0.0.0', 8)
  addresses.addSubnet('0.0.0.0', 8)
  addresses.addAddress('::1', 'ipv6')
  addresses.addAddress('::', 'ipv6')
  return addresses
}

/** Whether a connection to a network address reaches the machine itself. That includes `0.0.0.0` and `::`. */
export function leadsToThisMachine(address: string): boolean {
  ownAddresses ??= listOwnAddresses()
  return isIP(address) !== 0 && ownAddresses.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4')
}

const TCP_ENDPOINT = /^tcp:\/\/(?:\[([^\]]+)\]|([^[\]:]+)):(\d+)$/

/**
 * Whether an endpoint can be used without a lookup. This is true for an IP address, a transport other than
 * TCP, and unusual host syntax, which is left to libzmq. It is never true for an endpoint from a peer on
 * another machine, which {@link resolveEndpoint} must check.
 */
export function isResolved(endpoint: string, reach: NetworkScope): boolean {
  const [, , name] = TCP_ENDPOINT.exec(endpoint) ?? []
  return reach !== 'anywhere' && (name === undefined || isIP(name) !== 0 || !/^[a-z\d][\w.-]*$/i.test(name))
}

/**
 * Looks up an endpoint's host name, and resolves to one endpoint for each of its addresses, IPv4 first.
 *
 * @param reach - The location of the peer that supplied the endpoint. A peer on another machine must not name
 *   this machine. That is checked on each lookup, because DNS records can change at any time.
 * @throws {@link AccessDenied} (rejects with) if a peer on another machine has named this machine; the errors
 *   of `lookup` in `node:dns`.
 */
export async function resolveEndpoint(endpoint: string, reach: NetworkScope): Promise<string[]> {
  if (isResolved(endpoint, reach)) return [endpoint]
  const [, ipv6Host, name = ipv6Host, port] = TCP_ENDPOINT.exec(endpoint) ?? []
  const lookupResults = name === undefined ? [] : await lookup(name, { all: true })
  if (
    name === undefined ||
    (reach === 'anywhere' && lookupResults.some(({ address }) => leadsToThisMachine(address)))
  )
    throw new AccessDenied(
      `Refused to connect to ${endpoint}: it leads to this machine, but a peer on another machine sent it`,
    )
  const hosts = lookupResults
    .sort((one, other) => one.family - other.family)
    .map(({ address, family }) => (family === 6 ? `[${address}]` : address))
  return [...new Set(hosts)].map((host) => `tcp://${host}:${port}`)
}
