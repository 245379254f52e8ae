import { isIPv4 } from 'node:net'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { warnOncePerMessage } from '../../common/warnings.ts'
import { failureOf } from '../../guards/failure.ts'
import { interfaces as listBroadcastInterfaces } from '../../ziflist/index.ts'

/** An address of a network interface, from which announcements are sent. */
export interface Link {
  /** The system's name for the interface. */
  readonly name: string
  readonly address: string
  /** The broadcast or multicast address to send to. */
  readonly target: string
  /** Whether a sender's address is in one of this link's networks. Always true for IPv6. */
  readonly isInNetwork: (address: string) => boolean
  /** Whether this is the interface's first usable address. */
  readonly isPrimary: boolean
}

/** An address, and the name of its interface. */
type Address = NetworkInterfaceInfo & { readonly name: string }

/** The wildcard that selects all interfaces. */
const ALL_INTERFACES = '*'

/**
 * Returns the links to send on.
 *
 * @param wanted - An interface's name, address or index in `ziflist`, {@link ALL_INTERFACES}, or `''` for the
 *   default. An address selects only its own network.
 * @param group - The multicast group; null for broadcast.
 * @throws {@link CzmqError} `EMFILE` if the interfaces cannot be listed.
 */
export function findLinks(wanted: string, group: string | null): Link[] {
  const family = group === null || isIPv4(group) ? 'IPv4' : 'IPv6'
  const all = Object.entries(listInterfaces()).flatMap(([name, addresses = []]) =>
    sortLinkLocalLast(addresses).map((each) => ({ ...each, name })),
  )

  const selector = resolveIndex(wanted, all)
  const usable = all.filter((each) => each.family === family && (group || canBroadcast(each)))
  const matching = usable.filter((each) => isWanted(selector, each))

  if (selector === ALL_INTERFACES)
    return matching
      .filter((each) => each === matching.find((other) => isSameNetwork(each, other)))
      .map((each) => ({
        ...createLink(each, group, [each]),
        isPrimary: each === matching.find(({ name }) => name === each.name),
      }))

  const chosen = selector === '' ? chooseDefault(matching, all) : matching[0]
  if (!chosen) return []
  // Include aliases such as eth0:1, which Linux lists as separate interfaces
  const siblings = usable.filter(({ name }) => name === chosen.name || name.startsWith(`${chosen.name}:`))
  return [createLink(chosen, group, selector === chosen.address ? [chosen] : siblings)]
}

/**
 * If `wanted` is a digit, returns the name of the interface at that index, as in CZMQ. Otherwise returns
 * `wanted`.
 */
function resolveIndex(wanted: string, all: readonly Address[]): string {
  if (!/^\d$/.test(wanted) || all.some(({ name }) => name === wanted)) return wanted
  const { address } = listBroadcastInterfaces()[Number(wanted)] ?? {}
  return all.find((each) => each.address === address)?.name ?? wanted
}

/**
 * Returns the first candidate that CZMQ would use, and falls back to `candidates[0]`.
 *
 * CZMQ skips interfaces that are point-to-point or cannot broadcast. Node does not report these flags,
 * so this function consults CZMQ's interface list, which covers only IPv4. An IPv6-only interface is
 * skipped if it has no MAC address, which indicates a tunnel.
 */
function chooseDefault(candidates: readonly Address[], all: readonly Address[]): Address | undefined {
  if (candidates.length < 2) return candidates[0]
  const listed = new Set(listBroadcastInterfaces().map(({ address }) => address))
  const isLan = ({ name, mac }: Address) => {
    const ipv4 = all.filter((each) => each.name === name && each.family === 'IPv4')
    return ipv4.length > 0 ? ipv4.some(({ address }) => listed.has(address)) : /[^0:]/.test(mac)
  }
  return candidates.find(isLan) ?? candidates[0]
}

/**
 * Whether a single announcement reaches the networks of both addresses. An IPv6 announcement reaches all
 * networks of its interface.
 */
function isSameNetwork(one: Address, other: Address): boolean {
  if (one.name !== other.name) return false
  return one.family === 'IPv6' || (one.netmask === other.netmask && contains(one, other.address))
}

function contains({ address, netmask }: Address, other: string): boolean {
  return ((ipv4ToNumber(address) ^ ipv4ToNumber(other)) & ipv4ToNumber(netmask)) === 0
}

/** Warns once if a link broadcasts on the loopback interface of macOS, which carries only multicast. */
export function warnOfLoopbackBroadcast(links: readonly Link[]): void {
  if (process.platform !== 'darwin') return
  const link = links.find(({ target }) => target.startsWith('127.'))
  if (!link) return
  warnOncePerMessage(
    'CZMQ_LOOPBACK_BROADCAST',
    `On macOS, the interface ${link.name} carries no broadcasts, so its beacons never arrive. Set group to a multicast address, such as '239.255.7.7'.`,
    { isDeferred: true },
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

function isWanted(wanted: string, { name, address, internal }: Address): boolean {
  return wanted === '' || wanted === ALL_INTERFACES ? !internal : wanted === name || wanted === address
}

function canBroadcast({ netmask }: NetworkInterfaceInfo): boolean {
  return ipv4ToNumber(netmask) < 0xffff_fffe
}

function createLink(
  { name, address, netmask, family }: Address,
  group: string | null,
  networks: readonly Address[],
): Link {
  if (family === 'IPv6') {
    const scope = address.startsWith('fe80:') ? `%${name}` : ''
    return {
      name,
      address: address + scope,
      target: `${group}%${name}`,
      isInNetwork: () => true,
      isPrimary: true,
    }
  }

  return {
    name,
    address,
    target: group ?? numberToIpv4(ipv4ToNumber(address) | ~ipv4ToNumber(netmask)),
    isInNetwork: (other) => networks.some((each) => contains(each, other)),
    isPrimary: true,
  }
}

/** Converts an IPv4 address to a number. */
function ipv4ToNumber(address: string): number {
  return address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0)
}

function numberToIpv4(address: number): string {
  return [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.')
}
