/** The interface name of all nameservers, including PyCOM's. */
export const NAMESERVER = 'org.pycom.nameserver'

/** The default lease: how long a name is kept unless it is renewed. */
export const DEFAULT_LEASE_MS = 60_000
export const MAX_LEASE_MS: number = 24 * 3_600_000

/** Named JSON values that describe a service. */
export type NameData = Readonly<Record<string, unknown>>

/** A nameserver's record of a service. */
export interface NameRecord {
  /** The unique name of the service, such as `/com/foo/stock/1`. */
  service: string
  /** The addresses of the service, in order of preference. */
  address: string[]
  /** The address for ZeroJSON 1.0 clients, if it differs. */
  legacyAddress?: string
  /** The names of the interfaces that the service provides. */
  interfaces: string[]
  /** Tags by which clients can find the service. */
  metadata: string[]
  /** Further data about the service, as JSON. */
  data?: NameData
  /** The public key of the service. */
  key: string | null
  /** Distinguishes the service from an earlier one with the same name. */
  boot: string
  /** When the record expires unless it is renewed, on the scale of `Date.now()`. */
  expires: number
  /** How long the record lasts after a renewal, in milliseconds. */
  lease: number
  /** Whether the tags were set at the nameserver. If so, renewals do not overwrite them. */
  tagged?: boolean
  /** Orders the versions of this record across nameservers. */
  version: NameVersion
}

/** The data with which a service registers. */
export interface Registering {
  /** The address for ZeroJSON 1.0 clients, if it differs. */
  legacyAddress?: string | undefined
  /** Tags by which clients can find the service. */
  metadata?: string[]
  /** At most 16 KiB of JSON. */
  data?: NameData
  /** The public key of the service. With CURVE, the caller's key is used instead. */
  key?: string | null
  /** An id that differs for each start of the service. */
  boot?: string
  /** How long the record lasts, in milliseconds. Default: 60 000. */
  lease?: number
  /** If another owner has the name, fails with {@link NameTaken} instead of {@link AccessDenied}. */
  safe?: boolean
  /**
   * With CURVE, also refuses the name to another process (`boot`) with the same key, which could otherwise
   * take it over. This lets a name serve as a lock.
   */
  exclusive?: boolean
}

/** A change at a nameserver. */
export interface NameChange {
  /** The kind of change. A renewal that changes nothing else is not reported. */
  type: 'registered' | 'changed' | 'gone'
  /** The new record; for `gone`, the last one. */
  record: NameRecord
}

/**
 * An item of {@link NameserverApi.follow}: a snapshot or a change, with the position `at` from which to
 * resume.
 */
export type NameNews = { at: string } & (NameChange | { type: 'all'; records: NameRecord[] })

/** Selects services. An empty filter selects all. */
export interface NameFilter {
  /** A prefix of the service's name. */
  prefix?: string
  /** A regular expression for the whole name. */
  regex?: string
  /** An interface that the service must provide. */
  interface?: string
}

/** The methods of a nameserver. Those with `_` in their names are PyCOM's. */
export interface NameserverApi {
  /**
   * Returns the numbers of services and interfaces, and the uptime in milliseconds. `peers` is the number of
   * other nameservers, and `heard` is how many of them are connected.
   */
  stat(): { services: number; interfaces: number; uptime: number; peers: number; heard: number }
  /** Stores the addresses and interfaces of a service under its name. */
  register(address: string | string[], interfaces: string[], service: string, options?: Registering): object
  /**
   * Returns a random service that provides the interface. Fails with {@link ServiceNotFound} if there is
   * none.
   */
  locate(interfaceName: string, service?: string): { address: string; service: string; interfaces: string[] }
  /** Returns the services whose interfaces and names match the two patterns. */
  list_services(
    interfaceName?: string,
    service?: string,
  ): { service: string; address: string; interfaces: string[] }[]
  /** Removes a service, and returns whether it did. With `boot`, only if the record is from that daemon. */
  unregister(service: string, boot?: string): boolean
  /** Removes all matching services, except those of other owners, and returns their names. */
  remove(filter: NameFilter): string[]
  /** Returns the services that provide the interface `name`, or are called `name`. */
  lookup(name: string): NameRecord[]
  /** Returns the most similar name of an interface or service, or null if none is close. */
  nearest(name: string): string | null
  /** Returns the records that match the filter, or all records. */
  list(filter?: NameFilter): NameRecord[]
  /** Returns the records that have all tags in `all`, and at least one tag in `any`. */
  yplookup(tags: { all?: readonly string[]; any?: readonly string[] }): NameRecord[]
  /** Sets the tags of a service, and its data if they are given. */
  set_metadata(service: string, metadata: string[], data?: NameData): NameRecord
  /** Yields the existing records, then every change. */
  watch(filter?: NameFilter): AsyncIterable<NameChange>
  /**
   * Yields the changes since `after`, the `at` of an earlier item. If they are no longer available, it starts
   * with a snapshot.
   */
  follow(filter?: NameFilter | null, after?: string): AsyncIterable<NameNews>
  /** Returns the number of services that the caller may see. */
  count(): number
}

/**
 * Orders the versions of a record across nameservers: first by when the name was last taken, then by how
 * often it was renewed. `origin` breaks ties.
 */
export interface NameVersion {
  /** The time at which the current owner took the name, by the clock of the nameserver that registered it. */
  epoch: number
  /** The number of renewals and changes in this epoch. */
  count: number
  /** The nameserver that wrote this version. */
  origin: string
}
