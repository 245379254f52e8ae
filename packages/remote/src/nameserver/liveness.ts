import { type NetworkScope, resolveEndpoint } from '../transport/network-scope.ts'
import { probe } from '../transport/probe.ts'

/** If a connection attempt takes longer, the service is assumed to be alive. */
const PROBE_TIMEOUT_MS = 1000

/**
 * Checks whether a service has exited without unregistering. It counts as exited only if all of its addresses
 * refuse connections. A busy or stopped process is not mistaken for that, because the OS still accepts its
 * connections. An unreachable service is assumed to be alive.
 *
 * @param scope - The part of the network from which callers connect. If they can be on other machines,
 *   addresses that are local to this machine are not probed.
 */
export async function hasExited(addresses: readonly string[], scope: NetworkScope): Promise<boolean> {
  const refusals = await Promise.all(addresses.map((each) => isRefused(each, scope).catch(() => false)))
  return refusals.length > 0 && refusals.every((each) => each)
}

async function isRefused(address: string, scope: NetworkScope): Promise<boolean> {
  // Do not probe a relative IPC path: it is relative to the service's working directory, which is unknown
  // here
  if (/^ipc:\/\/[^/]/.test(address)) return false
  const codes = await Promise.all((await resolveEndpoint(address, scope)).map(tryConnect))
  // Ignore addresses that this machine cannot use, such as a host name's IPv6 address on a machine without
  // IPv6
  const relevantCodes = codes.filter((each) => each !== 'EADDRNOTAVAIL' && each !== 'EAFNOSUPPORT')
  return relevantCodes.length > 0 && relevantCodes.every((each) => each === 'ECONNREFUSED')
}

/**
 * Tries to connect, and returns the error code. Returns undefined on success, or if the result is unknown.
 */
function tryConnect(endpoint: string): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = probe(endpoint, (reason) => resolve(reason?.code))
    if (!socket) resolve(undefined)
    socket?.setTimeout(PROBE_TIMEOUT_MS, () => {
      socket.destroy()
      resolve(undefined)
    })
  })
}
