import { networkInterfaces } from 'node:os'
import { IPV6 } from '../raw/generated/constants.ts'
import { isPatched } from '../raw/io/libzmq-build.ts'
import { readInteger } from '../raw/io/socket-option-access.ts'
import { addressOfHost } from '../raw/system/host-names.ts'
import type { Pointer } from '../raw/types.ts'

/**
 * Resolves host names for `bind`, because libzmq 4.3.4 does not. The name of a network interface takes
 * precedence. If a name cannot be resolved, the address is left unchanged, and libzmq fails with `ENODEV`.
 */

const HOST_NAME_ENDPOINT = /^((?:tcp|wss?):\/\/)([\w.-]*[a-z][\w.-]*)(:[^:/]+(?:\/.*)?)$/is

/** Whether an address names a host, and not an interface or an IP address. */
export function hasHostName(address: string): boolean {
  const host = HOST_NAME_ENDPOINT.exec(address)?.[2]
  return host !== undefined && !Object.hasOwn(networkInterfaces(), host)
}

/**
 * Replaces the host name with an IP address. Uses IPv6 only if the socket's `ipv6` option is set. Can block.
 */
export function withNumericHost(socket: Pointer, address: string): string {
  if (!hasHostName(address) || isPatched()) return address
  const host = hostOf(address)
  const ipv6Address = readInteger(socket, IPV6) === 1 ? addressOfHost(host, 6) : null
  return withHost(address, ipv6Address ?? addressOfHost(host, 4))
}

/** Like {@link withNumericHost}, but does not block. The address must have a host name. */
export async function lookUpHost(address: string, ipv6: boolean): Promise<string> {
  const { lookup } = process.getBuiltinModule('node:dns').promises
  const find = (family: 4 | 6): Promise<string | null> =>
    lookup(hostOf(address), family).then(
      (found) => found.address,
      () => null,
    )
  return withHost(address, (ipv6 ? await find(6) : null) ?? (await find(4)))
}

function hostOf(address: string): string {
  return HOST_NAME_ENDPOINT.exec(address)?.[2] ?? ''
}

function withHost(address: string, ip: string | null): string {
  return ip === null
    ? address
    : address.replace(HOST_NAME_ENDPOINT, `$1${ip.includes(':') ? `[${ip}]` : ip}$3`)
}
