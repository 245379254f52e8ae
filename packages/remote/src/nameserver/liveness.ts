import { type NetworkScope, resolveEndpoint } from '../transport/network-scope.ts'
import { probe } from '../transport/probe.ts'

/** If a connection attempt takes longer, the service is assumed to be alive. */
const PROBE_TIMEOUT_MS = 1000

/**
 * Checks whether a service has exited without unregistering: all of its addresses refuse connections. The OS
 * accepts connections even for a busy or stopped process. An unreachable service is assumed to be alive.
 *
 * @param scope - The network scope of the caller. Remote callers cannot probe addresses that only this
 *   machine reaches.
 */
export async function hasExited(addresses: readonly string[], scope: NetworkScope): Promise<boolean> {
  const found = await Promise.all(addresses.map((each) => isRefused(each, scope).catch(() => false)))
  return found.length > 0 && found.every((each) => each)
}

async function isRefused(address: string, scope: NetworkScope): Promise<boolean> {
  // A relative path would be resolved against the wrong working directory
  if (/^ipc:\/\/[^/]/.test(address)) return false
  const codes = await Promise.all((await resolveEndpoint(address, scope)).map(tryConnect))
  // A host name may resolve to an IPv6 address on a machine without IPv6
  const usable = codes.filter((each) => each !== 'EADDRNOTAVAIL' && each !== 'EAFNOSUPPORT')
  return usable.length > 0 && usable.every((each) => each === 'ECONNREFUSED')
}

/**
 * Tries to connect, and returns the error code. Returns undefined on success, or if the result is unknown.
 */
function tryConnect(endpoint: string): Promise<string | undefined> {
  return new Promise((found) => {
    const socket = probe(endpoint, (reason) => found(reason?.code))
    if (!socket) found(undefined)
    socket?.setTimeout(PROBE_TIMEOUT_MS, () => {
      socket.destroy()
      found(undefined)
    })
  })
}
