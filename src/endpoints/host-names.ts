import { networkInterfaces } from 'node:os'

/**
 * Resolves host names for the asynchronous `bind`, because libzmq would block. The name of a network interface
 * takes precedence. If a name cannot be resolved, the address is left unchanged, and libzmq fails with `ENODEV`.
 */

const HOST_NAME_ENDPOINT = /^((?:tcp|wss?):\/\/)([\w.-]*[a-z][\w.-]*)(:[^:/]+(?:\/.*)?)$/is

/** Whether an address names a host, and not an interface or an IP address. */
export function hasHostName(address: string): boolean {
  const host = HOST_NAME_ENDPOINT.exec(address)?.[2]
  return host !== undefined && !Object.hasOwn(networkInterfaces(), host)
}

/**
 * Replaces the host name, which the address must have, with an IP address. Prefers IPv6 if `ipv6` is true.
 */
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
