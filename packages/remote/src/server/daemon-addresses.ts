// Checks the addresses in a daemon's options, and chooses the address for its URIs.

import { ConfigurationError } from '../common/errors.ts'
import { checkForms } from '../transport/curve.ts'
import { allAddresses } from '../transport/server-socket.ts'
import type { DaemonOptions } from './daemon-options.ts'
import { withPortOf } from './registration.ts'

/**
 * Returns the option `address` as an array. Throws if an address to listen on or to advertise is invalid or
 * missing.
 */
export function checkAddresses(options: DaemonOptions): readonly string[] {
  const addresses = typeof options.address === 'string' ? [options.address] : options.address
  if (!Array.isArray(addresses) || addresses.length === 0)
    throw new ConfigurationError('A daemon needs an address')
  const { legacyAddress, legacyAdvertise, advertise = [] } = options
  checkForms('address', addresses)
  checkForms('legacyAddress', legacyAddress === undefined ? [] : [legacyAddress])
  checkForms('advertise', [advertise, legacyAdvertise ?? []].flat())
  if (options.nameserver !== undefined) checkAdvertised(addresses, options)
  return addresses
}

/**
 * Returns the first advertised address, or else the first bound address that clients can connect to. Throws
 * if there is none.
 */
export function advertisedAddress(bound: readonly string[], { advertise = [] }: DaemonOptions): string {
  const [first = bound.find((each) => !isWide(each))] = [advertise].flat()
  if (first === undefined) throw nowhere(bound[0] ?? '')
  return withPortOf(bound, first)
}

/** Whether an address means "all interfaces". Clients cannot connect to such an address. */
const isWide = (address: string): boolean => /^tcp:\/\/(\*|0\.0\.0\.0|\[::\]):/.test(address)

function nowhere(wide: string): ConfigurationError {
  return new ConfigurationError(
    `Clients cannot connect to ${wide}, which means all interfaces. Set advertise to an address that they can reach`,
  )
}

/** Throws if the daemon would register an address that clients cannot connect to. */
function checkAdvertised(addresses: readonly string[], options: DaemonOptions): void {
  const { advertise, legacyAddress, legacyAdvertise } = options
  const wide = allAddresses({ addresses, legacyAddress }).find(isWide)
  if (wide !== undefined && advertise === undefined) throw nowhere(wide)
  for (const each of [advertise ?? []].flat()) withPortOf(addresses, each)
  if (legacyAddress !== undefined && legacyAdvertise !== undefined)
    withPortOf([legacyAddress], legacyAdvertise)
}
