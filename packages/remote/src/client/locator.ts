import { randomUUID } from 'node:crypto'
import { ConfigurationError, ServiceNotFound } from '../common/errors.ts'
import { METRICS } from '../services/metrics.ts'
import type { NameRecord } from '../services/nameserver-api.ts'
import type { NameUri } from '../transport/uri.ts'
import type { Channel } from './channel.ts'
import type { LocateOptions } from './context-options.ts'
import { type Balance, rendezvousWeight } from './load-balancing.ts'
import type { Nameservers } from './nameservers.ts'
import { SessionHomes } from './session-homes.ts'

/** The delay between two lookups of a service that is not registered yet. */
const LOOKUP_RETRY_MS = 100

/**
 * The maximum number of instances that one client connects to. It is exceeded only if more than half of them
 * are failing.
 */
const MAX_CALLED_INSTANCES = 32

/** The services that provide an interface. */
export interface FoundInstances {
  /** The channels to the instances that this client calls. */
  readonly channels: Channel[]
  /** The addresses of all instances, each with the name of its service. */
  readonly endpoints: ReadonlyMap<string, string>
}

/** Returns true for a previously found instance that must no longer be called. */
export type Exclusion = (endpoint: string, service: string) => boolean

/**
 * Sorts records by rendezvous hashing. Adding or removing a record does not change the order of the others.
 */
function sortByWeight(records: readonly NameRecord[], key: string): NameRecord[] {
  const weightedRecords = records.map((record) => ({
    record,
    weight: rendezvousWeight(key, record.address[0] ?? ''),
  }))
  return weightedRecords.sort((one, other) => other.weight - one.weight).map(({ record }) => record)
}

/** Finds services by name, using one list of nameservers. */
export class Locator {
  readonly nameservers: Nameservers
  readonly homes: SessionHomes = new SessionHomes()
  #seed: string | undefined
  readonly #channelOf: (record: NameRecord) => Promise<Channel | undefined>

  constructor(nameservers: Nameservers, channelOf: (record: NameRecord) => Promise<Channel | undefined>) {
    this.nameservers = nameservers
    this.#channelOf = channelOf
  }

  /** Resolves to the records of all services that have this name, or provide this interface. */
  lookup(name: string): Promise<NameRecord[]> {
    return this.nameservers.ask((nameserver) => nameserver.lookup(name))
  }

  /**
   * Finds the instances of an interface, and opens channels to all of them, or to a subset if there are
   * many. Rejects with {@link ServiceNotFound} if no instance matches.
   *
   * @param exclude - Called whenever a lookup finds no match, so that the caller can drop outdated
   *   instances. `isExcluded` returns true if an instance's service has moved to another address, or no
   *   longer matches the options.
   */
  async find(
    name: string,
    options: LocateOptions,
    exclude: (isExcluded: Exclusion) => void,
  ): Promise<FoundInstances> {
    const end = performance.now() + (options.lookupDelay ?? 0)
    for (;;) {
      const providers = await this.lookup(name)
      const matches = providers.filter((each) => matchesOptions(each, options))
      const named =
        matches.length > 0 || options.service === undefined ? [] : await this.lookup(options.service)
      // A service that has registered no interfaces is assumed to provide the requested interface
      const bareServices = named.filter((each) => each.interfaces.length === 0)
      const records = [...matches, ...bareServices.filter((each) => matchesOptions(each, options))]

      if (records.length > 0) {
        const endpoints = new Map(
          records.flatMap(({ address, service }) => address.map((each) => [each, service])),
        )
        return { channels: await this.#selectChannels(records, options.balance), endpoints }
      }

      exclude(createExclusion([...providers, ...bareServices], named))
      const remainingMs = end - performance.now()
      if (remainingMs <= 0) throw await this.#createNotFoundError(name, providers.length > 0)
      await new Promise((resolve) => setTimeout(resolve, Math.min(LOOKUP_RETRY_MS, remainingMs)))
    }
  }

  /**
   * Selects the instances that this client calls. If there are many, it selects a subset, because each
   * connection uses file descriptors. Each client keeps to its own random subset. With a sticky key, the
   * subset depends on the key instead, so it is the same in all clients.
   */
  async #selectChannels(records: readonly NameRecord[], balance: Balance | undefined): Promise<Channel[]> {
    this.#seed ??= randomUUID()
    const key = typeof balance === 'object' ? balance.sticky : this.#seed
    const remainingRecords = records.length > MAX_CALLED_INSTANCES ? sortByWeight(records, key) : [...records]

    // Several services can have the same address
    const channels = new Set<Channel>()
    do {
      const nextRecords = remainingRecords.splice(0, MAX_CALLED_INSTANCES)
      for (const each of await Promise.all(nextRecords.map((record) => this.#channelOf(record))))
        if (each !== undefined) channels.add(each)
    } while (
      remainingRecords.length > 0 &&
      [...channels].filter((each) => !each.isFailing).length < MAX_CALLED_INSTANCES / 2
    )
    return [...channels]
  }

  async #createNotFoundError(name: string, isProvidedByOthers: boolean): Promise<ServiceNotFound> {
    if (isProvidedByOthers)
      return new ServiceNotFound(`${name} is provided, but not by a service that matches the options`)
    // Ignore errors, because PyCOM's nameserver has no `nearest`
    const nearestName = await this.nameservers.ask((nameserver) => nameserver.nearest(name)).catch(() => null)
    const hint = nearestName === null || nearestName === name ? '' : `; did you mean ${nearestName}?`
    return new ServiceNotFound(`No service provides ${name}${hint}`)
  }

  /** Resolves a URI to an interface name, and the options that select its services. */
  async resolveUri({ interface: given, name, tags }: NameUri): Promise<{ name: string; of: LocateOptions }> {
    if (given !== undefined) return { name: given, of: name === undefined ? { tags } : { service: name } }
    if (name === undefined) {
      const records = await this.nameservers.ask((nameserver) => nameserver.yplookup({ all: tags }))
      if (records.length === 0) throw new ServiceNotFound(`No service has the tags ${tags.join(', ')}`)
      return { name: getOnlyInterface(records, `meta:${tags}`), of: { tags } }
    }
    const records = await this.lookup(name)
    if (records.length === 0) throw await this.#createNotFoundError(name, false)
    if (records.some((each) => each.interfaces.includes(name))) return { name, of: {} }
    return { name: getOnlyInterface(records, `name:${name}`), of: { service: name } }
  }
}

/**
 * Returns the only interface of these services, ignoring metrics. Throws if there is none, or more than one.
 */
function getOnlyInterface(records: readonly NameRecord[], uri: string): string {
  const names = new Set(records.flatMap((each) => each.interfaces))
  names.delete(METRICS)
  const [first, ...others] = names
  if (first === undefined)
    throw new ServiceNotFound(
      `The nameserver knows no interface of ${uri}. Name the interface in the URI, as in com.foo.stock@${uri}`,
    )
  if (others.length === 0) return first
  throw new ConfigurationError(`${uri} provides ${[...names].join(', ')}: choose one, as in ${first}@${uri}`)
}

/**
 * Returns a predicate that tests whether an instance must no longer be called. It is true if either:
 * - The instance's address appears in `mismatches`, the records that do not match the lookup options.
 * - A record in `mismatches` or `others` shows that the instance's service now has another address.
 */
function createExclusion(mismatches: readonly NameRecord[], others: readonly NameRecord[]): Exclusion {
  const excluded = new Set(mismatches.flatMap((each) => each.address))
  const addresses = new Map([...mismatches, ...others].map((each) => [each.service, each.address]))
  return (endpoint, service) => excluded.has(endpoint) || addresses.get(service)?.includes(endpoint) === false
}

function matchesOptions(record: NameRecord, { service, tags = [] }: LocateOptions): boolean {
  if (service !== undefined && record.service !== service) return false
  return tags.every((each) => record.metadata.includes(each))
}
