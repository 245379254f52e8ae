import { randomUUID } from 'node:crypto'
import { Busy } from '../common/errors.ts'
import type { NameChange, NameRecord, NameVersion } from '../services/nameserver-api.ts'
import { ChangeLog } from './change-log.ts'
import { NameIndex } from './name-index.ts'
import { compareVersions, EpochClock } from './record-versions.ts'
import type { Store } from './stores/memory.ts'

/**
 * A record, or the marker of a deleted name, as it is sent to other nameservers. `left` is its remaining
 * lifetime in milliseconds.
 */
export type ReplicationEntry =
  | { record: NameRecord; left: number }
  | { gone: string; version: NameVersion; left: number }

/** A change, with the record that it replaced. */
export interface LoggedChange extends NameChange {
  previous: NameRecord | undefined
}

/** A record before the registry assigns its version. */
export type RecordDraft = Omit<NameRecord, 'version'>

/**
 * The marker of a deleted name. It is kept until the record's lease would have ended, because other
 * nameservers may still have the record and would replicate it back.
 */
interface Tombstone {
  readonly version: NameVersion
  readonly until: number
}

/** The number of changes kept for watchers that reconnect. */
const CHANGE_LOG_SIZE = 1000
/** The number of updates kept for peer nameservers, including renewals. */
const UPDATE_LOG_SIZE = 10_000
/**
 * The maximum number of attempts at a write. An attempt fails if another nameserver changes a shared store
 * between the read and the write.
 */
const MAX_WRITE_ATTEMPTS = 20

/** Manages a nameserver's records: their store, versions, indexes and recent changes. */
export class Registry {
  /** Distinguishes this nameserver from all others, including earlier runs at the same address. */
  readonly id: string = randomUUID()
  readonly changes: ChangeLog<LoggedChange> = new ChangeLog(CHANGE_LOG_SIZE)
  /** The names of updated records, for replication. */
  readonly updates: ChangeLog<string> = new ChangeLog(UPDATE_LOG_SIZE)
  readonly #store: Store
  readonly #clock = new EpochClock()
  readonly #tombstones = new Map<string, Tombstone>()
  readonly #pendingWrites = new Map<string, Promise<unknown>>()
  /** The last record of each service that the store has reported. */
  readonly #lastRecords = new Map<string, NameRecord>()
  readonly #byInterface = new NameIndex()
  readonly #byTag = new NameIndex()
  readonly #unwatch: () => void

  constructor(store: Store) {
    this.#store = store
    for (const record of store.list()) {
      this.#clock.observe(record.version.epoch)
      this.#index({ type: 'registered', record })
    }
    this.#unwatch = store.watch((change) => {
      const previous = this.#lastRecords.get(change.record.service)
      this.#index(change)
      this.changes.append({ ...change, previous })
    })
  }

  #index({ type, record }: NameChange): void {
    const { service, interfaces, metadata } = record
    if (type === 'gone') this.#lastRecords.delete(service)
    else this.#lastRecords.set(service, record)
    this.#byInterface.set(service, type === 'gone' ? [] : interfaces)
    this.#byTag.set(service, type === 'gone' ? [] : metadata)
  }

  get(service: string): NameRecord | undefined {
    return this.#store.get(service)
  }

  list(): NameRecord[] {
    return this.#store.list()
  }

  /** Returns the records of the services that provide an interface. */
  findByInterface(name: string): NameRecord[] {
    return this.#recordsOf(this.#byInterface.find(name))
  }

  /** Returns the records of the services that have any of these tags. */
  findByTags(tags: readonly string[]): NameRecord[] {
    return this.#recordsOf(tags.flatMap((each) => [...this.#byTag.find(each)]))
  }

  #recordsOf(services: Iterable<string>): NameRecord[] {
    return [...new Set(services)].flatMap((each) => this.get(each) ?? [])
  }

  /** Returns the records of the services that provide the interface `name`, or are called `name`. */
  findByName(name: string): NameRecord[] {
    return this.#recordsOf([...this.#byInterface.find(name), name])
  }

  /** Yields the names of all interfaces and services. */
  *names(): Iterable<string> {
    yield* this.#byInterface.words()
    for (const { service } of this.list()) yield service
  }

  /**
   * Calls `draft` with the service's current record, and stores the result. If another nameserver changes the
   * record first, `draft` is called again. `draft` can throw to cancel the write.
   *
   * @throws {@link StoreError} (rejects with), or the error from `draft`.
   */
  put(service: string, draft: (old: NameRecord | undefined) => RecordDraft): Promise<NameRecord> {
    return this.#runExclusive(service, async () => {
      for (let attempt = 0; attempt < MAX_WRITE_ATTEMPTS; attempt++) {
        const old = this.get(service)
        const recordDraft = draft(old)
        const record = { ...recordDraft, version: this.#nextVersion(old, recordDraft) }
        if (!(await this.#store.put(record, old ?? null))) continue
        this.#tombstones.delete(service)
        this.updates.append(service)
        return record
      }
      throw new Busy(`Too many concurrent changes to ${service}. Try again`)
    })
  }

  /**
   * Returns the version for a write. A write by the same process increments the count, and a write by a new
   * owner starts a new epoch.
   */
  #nextVersion(old: NameRecord | undefined, { boot }: RecordDraft): NameVersion {
    if (old && old.boot === boot) return { ...old.version, count: old.version.count + 1, origin: this.id }
    if (old) this.#clock.observe(old.version.epoch)
    return { epoch: this.#clock.tick(), count: 0, origin: this.id }
  }

  /** Deletes a name if `mayDelete` accepts its current record. */
  delete(service: string, mayDelete: (old: NameRecord) => boolean): Promise<boolean> {
    return this.#runExclusive(service, async () => {
      for (let attempt = 0; attempt < MAX_WRITE_ATTEMPTS; attempt++) {
        const old = this.get(service)
        if (!old || !mayDelete(old)) return false
        if (!(await this.#store.delete(service, old))) continue
        const version = { ...old.version, count: old.version.count + 1, origin: this.id }
        this.#markDeleted(service, { version, until: old.expires })
        return true
      }
      throw new Busy(`Too many concurrent changes to ${service}. Try again`)
    })
  }

  #markDeleted(service: string, tombstone: Tombstone): void {
    this.#tombstones.set(service, tombstone)
    this.updates.append(service)
  }

  /**
   * Applies an entry from another nameserver if it is newer than the local one. Returns whether it was
   * applied.
   */
  merge(entry: ReplicationEntry): Promise<boolean> {
    const service = 'gone' in entry ? entry.gone : entry.record.service
    const version = 'gone' in entry ? entry.version : entry.record.version
    return this.#runExclusive(service, async () => {
      const knownVersion = this.get(service)?.version ?? this.#tombstoneOf(service)?.version
      if (entry.left <= 0 || (knownVersion && compareVersions(version, knownVersion) <= 0)) return false
      this.#clock.observe(version.epoch)
      const expires = Date.now() + entry.left
      if ('gone' in entry) {
        await this.#store.delete(service)
        this.#markDeleted(service, { version, until: expires })
        return true
      }
      await this.#store.put({ ...entry.record, expires })
      this.#tombstones.delete(service)
      this.updates.append(service)
      return true
    })
  }

  #tombstoneOf(service: string): Tombstone | undefined {
    const tombstone = this.#tombstones.get(service)
    if (!tombstone || tombstone.until > Date.now()) return tombstone
    this.#tombstones.delete(service)
    return undefined
  }

  /** Returns the replication entries of the given services, or of all. */
  entries(services?: Iterable<string>): ReplicationEntry[] {
    const names = new Set(
      services ?? [...this.list().map((each) => each.service), ...this.#tombstones.keys()],
    )
    return [...names].flatMap((each) => this.#entryOf(each) ?? [])
  }

  #entryOf(service: string): ReplicationEntry | null {
    const record = this.get(service)
    if (record) return { record, left: record.expires - Date.now() }
    const tombstone = this.#tombstoneOf(service)
    return tombstone
      ? { gone: service, version: tombstone.version, left: tombstone.until - Date.now() }
      : null
  }

  /** Runs `body` after all earlier operations on the same name have finished. */
  #runExclusive<Result>(service: string, body: () => Promise<Result>): Promise<Result> {
    const previousWrite = this.#pendingWrites.get(service) ?? Promise.resolve()
    const turn = previousWrite.then(body, body)
    this.#pendingWrites.set(service, turn)
    const done = (): void => {
      if (this.#pendingWrites.get(service) === turn) this.#pendingWrites.delete(service)
    }
    turn.then(done, done)
    return turn
  }

  /** Ends all watches and replication streams once they have read the remaining changes. */
  closeLogs(): void {
    this.changes.close()
    this.updates.close()
  }

  /** Waits for pending writes, and closes the store. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#pendingWrites.values())
    this.#unwatch()
    await this.#store.close()
  }
}
