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

/**
 * The endpoint with the network address that its name stands for now: a name can be made to lead to this machine, also after it was
 * looked at.
 *
 * @throws {@link AccessDenied} (rejects with) when it does; what `lookup` of `node:dns` rejects with.
 */
export async function resolveElsewhere(endpoint: string): Promise<string> {
  const [, six, four = '', port] = TCP.exec(endpoint) ?? []
  const { address } = await lookup(six ?? four, { family: six === undefined ? 4 : 6 })
  if (port === undefined || isLoopback(address))
    throw new AccessDenied(`${endpoint} leads to this machine, and was named by who is elsewhere`)
  return `tcp://${six === undefined ? address : `[${address}]`}:${port}`
}
