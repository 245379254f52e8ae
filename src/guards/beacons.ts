import { isIPv6 } from 'node:net'
import os from 'node:os'
import { CzmqError, invalidValue } from '../common/errors.ts'
import { C } from '../raw/index.ts'
import { isPatched } from '../raw/io/libzmq-build.ts'
import type { Ref } from '../raw/types.ts'

/**
 * Rejects network settings that would make libczmq's `zbeacon` abort the process (`zbeacon.c:149` to `254`).
 * A beacon that is already running rereads the settings, so it can abort too.
 */

/** The network settings of `zsys` that beacons use. */
export interface BeaconNetwork {
  readonly interface: string
  readonly ipv6Address: string
  readonly ipv6McastAddress: string
}

/** Values that libczmq does not treat as an interface name. */
const NON_INTERFACE_NAME = /^(?:\*|\d|)$/

/**
 * Rejects invalid IPv6 addresses, and a link-local address on an interface that does not exist.
 *
 * @throws TypeError `ERR_INVALID_ARG_VALUE`
 * @throws {@link CzmqError} `ENODEV`
 */
export function checkBeaconNetwork({ interface: name, ipv6Address, ipv6McastAddress }: BeaconNetwork): void {
  if (ipv6Address !== '') checkIpv6Address('ipv6Address', ipv6Address)
  checkIpv6Address('ipv6McastAddress', ipv6McastAddress)
  if (isLinkLocal(ipv6Address) && !ipv6Address.includes('%') && !NON_INTERFACE_NAME.test(name))
    requireInterface(name)
}

/**
 * Throws if `ZSYS_IPV4_MCAST_ADDRESS` is set and would make libczmq 4.2.1 abort. It aborts if IPv6 is
 * enabled (`zsys.c:1144`). Without this project's patches, it also aborts unless the selected interface
 * is `'*'` (`zsys.c:1349`).
 *
 * @throws {@link CzmqError} `ENOTSUP`
 */
export function checkIpv4Multicast(): void {
  if (process.env.ZSYS_IPV4_MCAST_ADDRESS === undefined) return
  const version: [Ref<number>, Ref<number>, Ref<number>] = [[0], [0], [0]]
  C.zsys_version(...version)
  const hasUsableInterface = isPatched() || C.zsys_interface() === '*'
  if (version.join('.') !== '4.2.1' || (hasUsableInterface && C.zsys_ipv6() === 0)) return
  throw new CzmqError(
    'ENOTSUP',
    "This CZMQ supports ZSYS_IPV4_MCAST_ADDRESS only with the interface '*' and without IPv6. Use Beacon with the option group",
  )
}

function checkIpv6Address(name: string, value: string): void {
  if (!isIPv6(value)) throw invalidValue(name, 'must be an IPv6 address')
  const zone = value.split('%')[1]
  if (zone === undefined) return
  if (!isLinkLocal(value)) throw invalidValue(name, 'must have no zone, because it is not link-local')
  requireInterface(zone)
}

function isLinkLocal(address: string): boolean {
  return /^(?:fe[89ab]|ff.2)/i.test(address)
}

function requireInterface(name: string): void {
  if (!Object.hasOwn(os.networkInterfaces(), name))
    throw new CzmqError(
      'ENODEV',
      `ENODEV: there is no network interface '${name}'. Name one that os.networkInterfaces() lists, or retry when the network is up`,
    )
}
