import { BlockList, isIPv4, isIPv6 } from 'node:net'
import { CzmqError } from '../common/errors.ts'
import { IPV6, TCP_ACCEPT_FILTER } from '../raw/generated/constants.ts'
import { readInteger, writeBytes, writeInteger } from '../raw/io/socket-option-access.ts'
import type { Pointer } from '../raw/types.ts'
import { failure } from './failure.ts'

/**
 * Sets TCP accept filters. libzmq parses a filter according to the current value of the `ipv6` option, and
 * matches it only against addresses of the same family.
 *
 * With `ipv6` set, an IPv4 client has a mapped address such as `::ffff:192.0.2.1`. libzmq applies the prefix
 * length of an IPv4 range to the start of that 128-bit address, which is the same for all IPv4 clients. So
 * `10.0.0.0/8` would accept every IPv4 client.
 *
 * This module adds each range once as IPv4 and once as IPv6. The filter is then correct whether `ipv6` is set
 * before or after it.
 */

/** The length of the prefix of an IPv4-mapped IPv6 address. */
const MAPPED_PREFIX_BITS = 96
const MAPPED_ADDRESS = /^\[::ffff:([\da-f]+):([\da-f]+)\]$/

interface Range {
  readonly address: string
  readonly bits: number
}

/**
 * Accepts clients from one more address or range, such as `'192.0.2.0/24'` or `'2001:db8::/32'`.
 *
 * @throws {@link CzmqError} `EINVAL`
 */
export function addAcceptFilter(socket: Pointer, name: string, value: Uint8Array): void {
  const range = parseRange(name, Buffer.from(value).toString().replace(/\0$/, ''))
  const ipv6 = readInteger(socket, IPV6) ?? 0
  try {
    const [inIpv4, inIpv6] = isIPv4(range.address) ? [range, toIpv6Range(range)] : [toIpv4Range(range), range]
    if (inIpv4) writeFilter(socket, 0, inIpv4)
    writeFilter(socket, 1, inIpv6)
  } finally {
    writeInteger(socket, IPV6, ipv6)
  }
}

function writeFilter(socket: Pointer, ipv6: number, { address, bits }: Range): void {
  const filter = Buffer.from(`${address}/${bits}`)
  writeInteger(socket, IPV6, ipv6)
  if (writeBytes(socket, TCP_ACCEPT_FILTER, filter, filter.length) === -1) throw failure('zmq_setsockopt')
}

function parseRange(name: string, value: string): Range {
  const [, host = '', suffix] = /^([^/]*)(?:\/(\d{1,3}))?$/.exec(value) ?? []
  // libzmq accepts brackets, and ignores the zone
  const address = host.replace(/^\[(.*)\]$/, '$1').replace(/%.*$/, '')
  const maxBits = isIPv4(address) ? 32 : isIPv6(address) ? 128 : -1
  const bits = suffix === undefined ? maxBits : Number(suffix)
  if (maxBits > 0 && bits <= maxBits) return { address, bits }
  throw new CzmqError(
    'EINVAL',
    `EINVAL: ${name} must be an IP address or a range, such as '192.0.2.1', '192.0.2.0/24' or '2001:db8::/32'`,
    { errno: 22, syscall: 'zmq_setsockopt' },
  )
}

function toIpv6Range({ address, bits }: Range): Range {
  return { address: `::ffff:${address}`, bits: MAPPED_PREFIX_BITS + bits }
}

/** Returns the IPv4 addresses that an IPv6 range contains, or `null` if there are none. */
function toIpv4Range({ address, bits }: Range): Range | null {
  if (bits < MAPPED_PREFIX_BITS)
    return containsIpv4({ address, bits }) ? { address: '0.0.0.0', bits: 0 } : null
  const found = MAPPED_ADDRESS.exec(new URL(`http://[${address}]`).hostname)
  if (!found) return null
  const parts = found.slice(1).map((each) => Number.parseInt(each, 16))
  return {
    address: parts.flatMap((each) => [each >> 8, each & 255]).join('.'),
    bits: bits - MAPPED_PREFIX_BITS,
  }
}

function containsIpv4({ address, bits }: Range): boolean {
  const range = new BlockList()
  range.addSubnet(address, bits, 'ipv6')
  return range.check('::ffff:0:0', 'ipv6')
}
