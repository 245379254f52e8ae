import { text } from '../common/arguments.ts'
import { type BeaconNetwork, checkBeaconNetwork } from '../guards/beacons.ts'
import { C } from '../raw/index.ts'

/** The network settings of `zbeacon`. */

export { currentInterface as interface }

/**
 * Sets the network interface for beacons.
 *
 * C: `zsys_set_interface`
 * @param value - The interface's name, `'*'` for all interfaces, or `''` for the default.
 * @throws {@link CzmqError} `ENODEV` if the interface does not exist and the IPv6 address is link-local.
 */
export function setInterface(value: string): void {
  const name = text('value', value)
  checkChange({ interface: name })
  C.zsys_set_interface(name)
}

/**
 * Checks a change together with the other settings. They must always be consistent, because a running beacon
 * rereads them.
 */
function checkChange(change: Partial<BeaconNetwork>): void {
  checkBeaconNetwork({
    interface: C.zsys_interface(),
    ipv6Address: C.zsys_ipv6_address(),
    ipv6McastAddress: C.zsys_ipv6_mcast_address(),
    ...change,
  })
}

/**
 * Returns the network interface for beacons, or `''` if none is set.
 *
 * C: `zsys_interface`
 */
function currentInterface(): string {
  return C.zsys_interface()
}

/**
 * Sets the IPv6 address at which beacons are received.
 *
 * C: `zsys_set_ipv6_address`
 * @param value - `''` uses the interface's own address.
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for an invalid IPv6 address.
 * @throws {@link CzmqError} `ENODEV` if the address refers to an interface that does not exist.
 */
export function setIpv6Address(value: string): void {
  const address = text('value', value)
  checkChange({ ipv6Address: address })
  C.zsys_set_ipv6_address(address)
}

/**
 * Returns the IPv6 address at which beacons are received, or `''` if none is set.
 *
 * C: `zsys_ipv6_address`
 */
export function ipv6Address(): string {
  return C.zsys_ipv6_address()
}

/**
 * Sets the IPv6 multicast address to which beacons are sent.
 *
 * C: `zsys_set_ipv6_mcast_address`
 * @throws As {@link setIpv6Address}; also for `''`.
 */
export function setIpv6McastAddress(value: string): void {
  const address = text('value', value)
  checkChange({ ipv6McastAddress: address })
  C.zsys_set_ipv6_mcast_address(address)
}

/**
 * Returns the IPv6 multicast address to which beacons are sent, or `''` if none is set.
 *
 * C: `zsys_ipv6_mcast_address`
 */
export function ipv6McastAddress(): string {
  return C.zsys_ipv6_mcast_address()
}
