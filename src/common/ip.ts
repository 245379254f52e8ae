import { isIP, isIPv6 } from 'node:net'

/** A range of IP addresses; a single address has a prefix of all bits. */
export interface Range {
  readonly network: string
  readonly prefix: number
  readonly family: 'ipv4' | 'ipv6'
}

/** The number of bits before the IPv4 address in an IPv4-mapped IPv6 address. */
const MAPPED_PREFIX_BITS = 96

/**
 * Parses an IP address or range; returns null for anything else. An address with an interface
 * (`fe80::1%eth0`) also gives null, because allowing it on one interface must not allow it on all.
 */
export function parseRange(address: string): Range | null {
  const [, network = '', digits] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(address) ?? []
  const version = network.includes('%') ? 0 : isIP(network)
  if (version === 0) return null
  const bits = version === 4 ? 32 : 128
  const prefix = digits === undefined ? bits : Number(digits)
  return prefix > bits ? null : { network, prefix, family: version === 4 ? 'ipv4' : 'ipv6' }
}

/**
 * Returns a range's family, followed by the bits of its network as digits. A range contains another exactly
 * if its result is a prefix of the other's result.
 */
export function toBitPrefix(range: Range): string {
  const { network, prefix, family } = unmapIpv4Range(range)
  const groups = family === 'ipv4' ? parseGroups(withHexadecimalTail(network)) : parseIpv6(network)
  const bits = groups.map((each) => each.toString(2).padStart(16, '0')).join('')
  return family + bits.slice(0, prefix)
}

/** The eight numbers of an IPv6 address without an interface. */
function parseIpv6(address: string): number[] {
  const [head = '', tail] = withHexadecimalTail(address).split('::')
  const first = parseGroups(head)
  const last = parseGroups(tail ?? '')
  const gap = tail === undefined ? 0 : 8 - first.length - last.length
  return [...first, ...Array<number>(gap).fill(0), ...last]
}

/** Rewrites a trailing IPv4 address as two hexadecimal groups. */
function withHexadecimalTail(address: string): string {
  return address.replace(/(\d+)\.(\d+)\.(\d+)\.(\d+)$/, (_, ...bytes: string[]) => {
    const [a = 0, b = 0, c = 0, d = 0] = bytes.slice(0, 4).map(Number)
    return `${((a << 8) | b).toString(16)}:${((c << 8) | d).toString(16)}`
  })
}

function parseGroups(part: string): number[] {
  return part === '' ? [] : part.split(':').map((each) => Number.parseInt(each, 16))
}

/** Converts an IPv4-mapped address (`::ffff:127.0.0.1`) to IPv4; returns any other address unchanged. */
export function unmapIpv4(address: string): string {
  if (!isIPv6(address) || address.includes('%')) return address
  const groups = parseIpv6(address)
  const isMapped = groups.slice(0, 5).every((each) => each === 0) && groups[5] === 0xffff
  if (!isMapped) return address
  return groups
    .slice(6)
    .flatMap((each) => [each >> 8, each & 0xff])
    .join('.')
}

/** Converts a range of IPv4-mapped addresses to IPv4; returns any other range unchanged. */
function unmapIpv4Range(range: Range): Range {
  const network = unmapIpv4(range.network)
  if (network === range.network || range.prefix < MAPPED_PREFIX_BITS) return range
  return { network, prefix: range.prefix - MAPPED_PREFIX_BITS, family: 'ipv4' }
}

/**
 * Returns a key that groups the addresses that probably belong to one client. For IPv4, the key is the
 * address. For IPv6, it is the `/64` network and the interface, because one client has at least 2^64
 * addresses. For IPC, it is the local user, regardless of the process.
 */
export function clientNetworkOf(address: string): string {
  const [plain = '', zone = ''] = unmapIpv4(address).split('%')
  if (isIPv6(plain)) return `${parseIpv6(plain).slice(0, 4).join(':')}%${zone}`
  return plain.replace(/^(localhost:\d+):\d*:\d*$/, '$1')
}
