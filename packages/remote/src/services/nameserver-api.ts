/** The interface of every nameserver; also of PyCOM's. */
export const NAMESERVER = 'org.pycom.nameserver'

/** So many milliseconds a name is kept that is not renewed, if nothing else is said, and at most. */
export const LEASE = 60_000
export const LONGEST_LEASE: number = 24 * 3_600_000

/** Named JSON values that describe a service. */
export type NameData = Readonly<Record<string, unknown>>

/** A nameserver's record of a service. */
export interface NameRecord {
  service: string
  /** The addresses of the service, in order of preference. */
  address: string[]
  /** Where clients of ZeroJSON 1.0 reach it, if that is somewhere else. */
  legacyAddress?: string
  interfaces: string[]
  /** Tags, by which it can be found. */
  metadata: string[]
  /** Further data about the service, as JSON. */
  data?: NameData
  /** Its public key. */
  key: string | null
  /** Distinguishes the service from an earlier one with the same name. */
  boot: string
  /** When the record expires unless it is renewed, on the scale of `Date.now()`. */
  expires: number
  /** How long the record lasts after a renewal, in milliseconds. */
  lease: number
  /** Whether its tags were set at the nameserver, so that renewing does not overwrite them. */
  tagged?: boolean
  /** Orders the versions of this record across nameservers. */
  version: NameVersion
}

/** The data with which a service registers. */
export interface Registering {
  /** Where clients of ZeroJSON 1.0 reach it, if that is somewhere else. */
  legacyAddress?: string | undefined
  metadata?: string[]
  /** At most 16 KiB of JSON. */
  data?: NameData
  /** The public key of the service. With CURVE, the caller's key is used instead. */
  key?: string | null
  boot?: string
  /** How long the record lasts, in milliseconds. Default: 60 000. */
  lease?: number
  /** Refuses with {@link NameTaken} when another owner has the name, instead of {@link AccessDenied}. */
  safe?: boolean
  /**
   * With CURVE, also refuses the name to another process (`boot`) with the same key, which could otherwise take it over. This
   * lets a name serve as a lock.
   */
  exclusive?: boolean
}

/** A change at a nameserver. */
export interface NameChange {
  type: 'registered' | 'changed' | 'gone'
  record: NameRecord
}

/** An item of {@link NameserverApi.follow}: a snapshot or a change, with the position `at` from which to resume. */
export type NameNews = { at: string } & (NameChange | { type: 'all'; records: NameRecord[] })

/** Selects services. An empty filter selects all. */
export interface NameFilter {
  /** The beginning of the service's name. */
  prefix?: string
  /** A regular expression for the whole name. */
  regex?: string
  /** An interface that it provides. */
  interface?: string
}

/** The methods of a nameserver. Those with `_` in their names are PyCOM's. */
export interface NameserverApi {
  /** `peers` are other nameservers, `heard` those of them with which there is a connection. */
  stat(): { services: number; interfaces: number; uptime: number; peers: number; heard: number }
  /** Stores the addresses and interfaces of a service under its name. */
  register(address: string | string[], interfaces: string[], service: string, options?: Registering): object
  /** One service that provides an interface, chosen at random. Fails with {@link ServiceNotFound} if there is none. */
  locate(interfaceName: string, service?: string): { address: string; service: string; interfaces: string[] }
  /** The services whose interfaces and names match the two patterns. */
  list_services(
    interfaceName?: string,
    service?: string,
  ): { service: string; address: string; interfaces: string[] }[]
  /** Removes a service, and returns whether it did. With `boot`, only if the record is from that daemon. */
  unregister(service: string, boot?: string): boolean
  /** Removes all matching services, except those of other owners, and returns their names. */
  remove(filter: NameFilter): string[]
  /** The services that provide an interface, or have that name. */
  lookup(name: string): NameRecord[]
  /** The interface or service whose name is most similar; null if none is close. */
  nearest(name: string): string | null
  /** The records that match the filter, or all records. */
  list(filter?: NameFilter): NameRecord[]
  /** The records that have all tags of `all`, and at least one of `any`. */
  yplookup(tags: { all?: readonly string[]; any?: readonly string[] }): NameRecord[]
  /** Sets the tags of a service, and its data if they are given. */
  set_metadata(service: string, metadata: string[], data?: NameData): NameRecord
  /** Yields the existing records, then every change. */
  watch(filter?: NameFilter): AsyncIterable<NameChange>
  /** Yields the changes since `after`, the `at` of an earlier item. If they are no longer available, it starts with a snapshot. */
  follow(filter?: NameFilter | null, after?: string): AsyncIterable<NameNews>
  /** The number of services that the caller may see. */
  count(): number
}

/**
 * Orders the versions of a record across nameservers: first by when the name was last taken, then by how often it was renewed.
 * `origin` breaks ties.
 */
export interface NameVersion {
  /** When the name was taken, by `Date.now()` of the nameserver that was asked. */
  epoch: number
  /** How often it was renewed or changed since. */
  count: number
  /** The nameserver that wrote this version. */
  origin: string
}
