import { findDriver, isPlatformOnly, normalizeDriverName } from '../drivers/registry.ts'
import { parseRoute } from '../target/place.ts'
import { parseUrl } from '../target/url.ts'
import { type Entry, getOriginalPlatform, getOriginalValue } from './entry.ts'
import { fieldOf, normalizeName } from './fields.ts'
import { Unevaluated } from './values.ts'

/**
 * Returns a predicate for entries that have all the given values. A list matches if it contains the value.
 */
export function createMatcher(which: Readonly<Record<string, string>>): (entry: Entry) => boolean {
  const tests = Object.entries(which).map(([name, value]) =>
    fieldOf(name) === 'driver' ? createDriverTest(value) : createValueTest(name, String(value)),
  )
  return (entry) => tests.every((test) => test(entry))
}

/**
 * Returns a predicate for entries that use a driver, which `wanted` may give by any of its names. If `wanted`
 * is a platform without a dedicated driver, such as `ubuntu`, only entries of that platform match, not all
 * that share its driver.
 */
function createDriverTest(wanted: string): (entry: Entry) => boolean {
  const { name } = findDriver(wanted)
  if (isPlatformOnly(wanted))
    return (entry) => normalizeDriverName(getOriginalPlatform(entry) ?? '') === normalizeDriverName(wanted)
  return ({ target: { driver } }) => driver !== undefined && findDriver(driver).name === name
}

function createValueTest(name: string, wanted: string): (entry: Entry) => boolean {
  const field = fieldOf(name)
  return (entry) =>
    [getBuiltInField(entry, field) ?? getDataField(entry, name) ?? getOriginalValue(entry, name)]
      .flat()
      .some((each) => !(each instanceof Unevaluated) && String(each) === wanted)
}

/**
 * Returns a field's value by any of its names, ignoring case. Returns undefined if the device has no such
 * field.
 */
export function getField(entry: Entry, name: string): unknown {
  if (name === 'name') return entry.name
  const value = getDataField(entry, name)
  return value !== undefined
    ? value
    : (getOriginalValue(entry, name) ?? getBuiltInField(entry, fieldOf(name)) ?? undefined)
}

function getBuiltInField({ name, groups, target, error }: Entry, field: string | null): unknown {
  if (field === 'name') return name
  if (field === 'groups') return groups
  if (field === 'driver') return target.driver
  if (error) return undefined
  if (field === 'jump') return parseRoute(target).hops.map(({ address }) => address.host)
  const { host, port, protocol, user } = parseUrl(target.url)
  return Object.entries({ host, port, protocol, username: user }).find(([each]) => each === field)?.[1]
}

function getDataField({ data }: Entry, name: string): unknown {
  if (Object.hasOwn(data, name)) return data[name]
  return Object.entries(data).find(([each]) => normalizeName(each) === normalizeName(name))?.[1]
}
