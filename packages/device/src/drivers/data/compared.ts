import type { DriverData } from '../types.ts'

/** The drivers whose grammar describes the whole configuration. That of others names only banners, for `configure`. */
const COMPARED: readonly string[] = ['frr', 'cisco-ios', 'cisco-nxos', 'arista-eos', 'junos']

/** The same driver, in which `diff` refuses unless it knows the form of the configuration. */
export function comparedIfKnown(driver: DriverData): DriverData {
  const { name, configuration } = driver
  if (configuration === undefined || COMPARED.includes(name)) return driver
  return { ...driver, configuration: { ...configuration, diff: false } }
}
