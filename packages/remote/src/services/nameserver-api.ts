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
  /** A separate address for ZeroJSON 1.0 clients, if the service has one. */
  legacyAddress?: string
  /** The names of the interfaces that the service provides. */
  interfaces: string[]
  /** Tags by which clients can find the service. */
  metadata: string[]
  /** Further data about the service, as JSON. */
  data?: NameData
  /** The public key of the service. */
  key: string | null
  /**
   * An id that differs for each start of the service. It distinguishes the service from an earlier one with
   * the same name.
   */
  boot: string
  /** When the record expires unless it is renewed, on the scale of `Date.now()`. */
  expires: number
  /** How long the record lasts after a renewal, in milliseconds. */
  lease: number
  /**
   * Whether the tags were set with `set_metadata`. If so, they are kept when the service renews its record.
   */
  tagged?: boolean
  /**
   * When `set_metadata` was last called, on the scale of `Date.now()`. A stored record may lack it.
   */
  taggedAt?: number
  /** Orders the versions of this record across nameservers. */
  version: NameVersion
}

/** The data with which a service registers. */
export interface Registering {
  /** A separate address for ZeroJSON 1.0 clients, if the service has one. */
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
  /**
   * Selects the error if another owner has the name: {@link NameTaken} if true, otherwise
   * {@link AccessDenied}.
   */
  safe?: boolean
  /**
   * With CURVE, any process with the owner's key can normally take a name over. If this is true, the
   * registration fails while another process (a different `boot`) holds the name. This lets a name serve as a
   * lock.
   */
  exclusive?: boolean
}

/** A change at a nameserver. */
export interface NameChange {
  /**
   * The kind of change. A renewal that only extends the lease is not reported. A service is also `gone` if it
   * no longer matches the filter.
   */
  type: 'registered' | 'changed' | 'gone'
  /** The new record; for `gone`, the last one. */
  record: NameRecord
}

/**
 * An item of {@link NameserverApi.follow}: a snapshot of all records, or one change. Pass its `at` to
 * `follow` to resume after this item.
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
  /**
   * Removes a service, and returns whether it was removed. If `boot` is given, removes it only if the record
   * has that `boot` id.
   */
  unregister(service: string, boot?: string): boolean
  /**
   * Removes the matching services, and returns their names. With CURVE, it skips services that belong to
   * another key, unless a rule lets the caller manage them.
   */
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
   * Yields changes, resuming after the item whose `at` is passed as `after`. If `after` is omitted, or the
   * changes since then are no longer available, it starts with a snapshot of all matching records.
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
