import { isIPv4 } from 'node:net'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { failureOf } from '../../guards/failure.ts'

/** An address of a network interface, from which announcements are sent. */
export interface Link {
  /** The system's name for the interface. */
  readonly name: string
  readonly address: string
  /** The broadcast or multicast address to send to. */
  readonly target: string
  /** Whether an address may belong to this link's network. */
  readonly isInNetwork: (address: string) => boolean
}

/** The wildcard that selects all interfaces. */
export const ALL_INTERFACES = '*'

/**
 * Returns the links to send on.
 *
 * @param wanted - An interface's name or address, {@link ALL_INTERFACES}, or `''` for the first that is not
 *   the loopback.
 * @param group - The multicast group; null for broadcast.
 * @throws {@link CzmqError} `EMFILE` if the interfaces cannot be listed.
 */
export function findLinks(wanted: string, group: string | null): Link[] {
  const family = group === null || isIPv4(group) ? 'IPv4' : 'IPv6'
  const links = Object.entries(listInterfaces()).flatMap(([name, addresses = []]) =>
    sortLinkLocalLast(addresses)
      .filter(
        (each) => each.family === family && isWanted(wanted, name, each) && (group || canBroadcast(each)),
      )
      .slice(0, 1)
      .map((each) => createLink(name, each, group)),
  )
  return wanted === ALL_INTERFACES ? links : links.slice(0, 1)
}

let hasWarnedOfLoopback = false

/** Warns once if a link broadcasts on the loopback interface of macOS, which carries only multicast. */
export function warnOfLoopbackBroadcast(links: readonly Link[]): void {
  if (process.platform !== 'darwin' || hasWarnedOfLoopback) return
  const link = links.find(({ target }) => target.startsWith('127.'))
  if (!link) return
  hasWarnedOfLoopback = true
  process.emitWarning(
    `On macOS, the interface ${link.name} carries no broadcasts, so its beacons never arrive. Set group to a multicast address, such as '239.255.7.7'.`,
    'CzmqWarning',
  )
}

function listInterfaces(): ReturnType<typeof networkInterfaces> {
  try {
    return networkInterfaces()
  } catch (error) {
    const { errno } = error as NodeJS.ErrnoException
    throw failureOf(Math.abs(errno ?? 0), 'uv_interface_addresses')
  }
}

/** Sorts link-local addresses last, because only hosts on the same link can reach them. */
function sortLinkLocalLast(addresses: NetworkInterfaceInfo[]): NetworkInterfaceInfo[] {
  const isLocal = ({ address }: NetworkInterfaceInfo) => Number(address.startsWith('fe80:'))
  return [...addresses].sort((one, other) => isLocal(one) - isLocal(other))
}

function isWanted(wanted: string, name: string, { address, internal }: NetworkInterfaceInfo): boolean {
  return wanted === '' || wanted === ALL_INTERFACES ? !internal : wanted === name || wanted === address
}

function canBroadcast({ netmask }: NetworkInterfaceInfo): boolean {
  return ipv4ToNumber(netmask) < 0xffff_fffe
}

function createLink(
  name: string,
  { address, netmask, family }: NetworkInterfaceInfo,
  group: string | null,
): Link {
  if (family === 'IPv6') {
    const scope = address.startsWith('fe80:') ? `%${name}` : ''
    return { name, address: address + scope, target: `${group}%${name}`, isInNetwork: () => true }
  }
  const mask = ipv4ToNumber(netmask)
  const network = ipv4ToNumber(address) & mask
  return {
    name,
    address,
    target: group ?? numberToIpv4(network | ~mask),
    isInNetwork: (other) => (ipv4ToNumber(other) & mask) === network,
  }
}

/** Converts an IPv4 address to a number. */
function ipv4ToNumber(address: string): number {
  return address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)
}

function numberToIpv4(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.')
}
