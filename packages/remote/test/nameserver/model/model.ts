// What nameservers should list, and what lookups and watches should select.
import type { LocateOptions, NameData, NameFilter, NameRecord } from '../../../src/index.ts'

export const INTERFACES = ['model.a', 'model.b', 'model.c'] as const
export const TAGS = ['x', 'y', 'z'] as const
export const NAMES = ['/d/1', '/d/2', '/d/3', '/e/1', '/e/9', '/p/1'] as const
export const FILTERS: readonly [NameFilter, ...NameFilter[]] = [
  {},
  { prefix: '/d' },
  { regex: '/[ep]/[0-9]' },
  { interface: 'model.a' },
  { prefix: '/d', interface: 'model.b' },
]

/** The fields of a record that the model predicts. */
export interface Entry {
  service: string
  address: string
  interfaces: string[]
  metadata: string[]
  data: NameData
}

/** The arguments of `locate`. */
export interface Query {
  name: string
  options: Pick<LocateOptions, 'tags' | 'service'>
}

export function toEntry({ service, address, interfaces, metadata, data }: NameRecord): Entry {
  const modelled = interfaces.filter((each) => each.startsWith('model.'))
  return { service, address: address.join(), interfaces: modelled, metadata, data: { ...data } }
}

/** Returns comparable copies of entries, sorted by name. */
export function normalise(entries: Iterable<Entry>): Entry[] {
  return [...entries]
    .map(({ service, address, interfaces, metadata, data }) => ({
      service,
      address,
      interfaces: [...interfaces].sort(),
      metadata,
      data,
    }))
    .sort((one, other) => one.service.localeCompare(other.service))
}

export function matchesFilter({ service, interfaces }: Entry, filter: NameFilter): boolean {
  const { prefix = '', regex = '.*', interface: name } = filter
  const hasInterface = name === undefined || interfaces.includes(name)
  return service.startsWith(prefix) && new RegExp(`^${regex}$`).test(service) && hasInterface
}

export function matchesQuery({ service, interfaces, metadata }: Entry, { name, options }: Query): boolean {
  const hasTags = (options.tags ?? []).every((each) => metadata.includes(each))
  return interfaces.includes(name) && (options.service ?? service) === service && hasTags
}
