import { type NetworkScope, resolveEndpoint } from '../transport/network-scope.ts'
import { probe } from '../transport/probe.ts'

/** Milliseconds after which a service that has not answered is taken to be alive. */
const PATIENCE = 1000

/**
 * Whether a service has exited without a BYE, so that its name is free: nothing listens at its addresses any more. The system answers that
 * even for a process that is busy or stopped. A service that cannot be reached is taken to be alive.
 *
 * @param asker - Where the client is that asks. It learns nothing of what only this machine reaches.
 */
export async function hasGone(addresses: readonly string[], asker: NetworkScope): Promise<boolean> {
  const found = await Promise.all(addresses.map((each) => isRefused(each, asker).catch(() => false)))
  return found.length > 0 && found.every((each) => each)
}

async function isRefused(address: string, asker: NetworkScope): Promise<boolean> {
  // A relative path means something else in this process
  if (/^ipc:\/\/[^/]/.test(address)) return false
  const codes = await Promise.all((await resolveEndpoint(address, asker)).map(codeOf))
  // A name may have an address of IPv6, although the machine has no IPv6
  const usable = codes.filter((each) => each !== 'EADDRNOTAVAIL' && each !== 'EAFNOSUPPORT')
  return usable.length > 0 && usable.every((each) => each === 'ECONNREFUSED')
}

/** Why connecting fails; undefined if it succeeds, or if that is unknown. */
function codeOf(endpoint: string): Promise<string | undefined> {
  return new Promise((found) => {
    const socket = probe(endpoint, (reason) => found(reason?.code))
    if (!socket) found(undefined)
    socket?.setTimeout(PATIENCE, () => {
      socket.destroy()
      found(undefined)
    })
  })
}
