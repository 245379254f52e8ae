import { BlockList, isIP } from 'node:net'
import { familyOf, parseRange, unmapIpv4, unmapIpv4Range } from '../common/ip.ts'

/**
 * A set of IP addresses, ranges (`10.0.0.0/8`, `2001:db8::/32`), and other strings, which must match exactly.
 */
export class AddressSet {
  /**
   * IPv4 and IPv6 have separate lists, because whether a BlockList matches across the two families depends on
   * the version of Node.
   */
  readonly #lists = { ipv4: new BlockList(), ipv6: new BlockList() }
  readonly #exactStrings = new Set<string>()
  /** Every string that was added. A BlockList would store and check a repeated range again. */
  readonly #added = new Set<string>()

  get empty(): boolean {
    return this.#added.size === 0
  }

  add(address: string): void {
    if (this.#added.has(address)) return
    this.#added.add(address)
    const range = parseRange(address)
    if (!range) {
      this.#exactStrings.add(address)
      return
    }
    const { network, prefix, family } = unmapIpv4Range(range)
    this.#lists[family].addSubnet(network, prefix, family)
  }

  /**
   * Whether the set contains an address. An IPv4-mapped address (`::ffff:127.0.0.1`) is treated as IPv4, and
   * matches no IPv6 range, because the form that libzmq reports depends on the socket.
   */
  has(address: string): boolean {
    if (this.#exactStrings.has(address)) return true
    const plain = unmapIpv4(withoutZone(address))
    const version = isIP(plain)
    if (version === 0) return false
    const family = familyOf(version)
    return this.#lists[family].check(plain, family)
  }
}

/** Removes the interface from a link-local address such as `fe80::1%eth0`. */
function withoutZone(address: string): string {
  return address.replace(/%[^/]*$/, '')
}
