import { randomUUID } from 'node:crypto'
import { Busy } from '../common/errors.ts'
import type { NameChange, NameRecord, NameVersion } from '../services/nameserver-api.ts'
import { ChangeLog } from './change-log.ts'
import { NameIndex } from './name-index.ts'
import { compareVersions, EpochClock } from './record-versions.ts'
import type { Store } from './stores/memory.ts'

/** What a nameserver tells another one: what it knows of a name, and for how many milliseconds that counts. */
export type NameEntry =
  | { record: NameRecord; left: number }
  | { gone: string; version: NameVersion; left: number }

/** What shall be kept of a name; its version comes of itself. */
export type Draft = Omit<NameRecord, 'version'>

/** What is kept of a deleted name until its lease would have ended, because other nameservers may still have the record. */
interface Tombstone {
  readonly version: NameVersion
  readonly until: number
}

/** So many changes are kept for watchers that come back. */
const CHANGES = 1000
/** So many for other nameservers: renewals among them. */
const ENTRIES = 10_000
/** A store that others use, too, can change between reading and writing. */
const ATTEMPTS = 20

/** What a nameserver knows: the records in its store, their order, and what has changed lately. */
export class Registry {
  /** Tells this nameserver from others, also from one that was here before. */
  readonly id: string = randomUUID()
  readonly changes: ChangeLog<NameChange> = new ChangeLog(CHANGES)
  /** Names of which there is something new, for other nameservers. */
  readonly news: ChangeLog<string> = new ChangeLog(ENTRIES)
  readonly #store: Store
  readonly #clock = new EpochClock()
  readonly #tombstones = new Map<string, Tombstone>()
  readonly #turns = new Map<string, Promise<unknown>>()
  readonly #byInterface = new NameIndex()
  readonly #byTag = new NameIndex()
  readonly #stop: () => void

  constructor(store: Store) {
    this.#store = store
    for (const record of store.list()) {
      this.#clock.see(record.version.epoch)
      this.#index({ type: 'registered', record })
    }
    this.#stop = store.watch((change) => {
      this.#index(change)
      this.changes.append(change)
    })
  }

  #index({ type, record: { service, interfaces, metadata } }: NameChange): void {
    this.#byInterface.set(service, type === 'gone' ? [] : interfaces)
    this.#byTag.set(service, type === 'gone' ? [] : metadata)
  }

  get(service: string): NameRecord | undefined {
    return this.#store.get(service)
  }

  list(): NameRecord[] {
    return this.#store.list()
  }

  /** The records of the services that provide an interface. */
  providing(name: string): NameRecord[] {
    return this.#recordsOf(this.#byInterface.find(name))
  }

  /** The records of the services that have one of some tags. */
  tagged(tags: readonly string[]): NameRecord[] {
    return this.#recordsOf(tags.flatMap((each) => [...this.#byTag.find(each)]))
  }

  #recordsOf(services: Iterable<string>): NameRecord[] {
    return [...new Set(services)].flatMap((each) => this.get(each) ?? [])
  }

  /** The records of the services that provide an interface, or have that name themselves. */
  named(name: string): NameRecord[] {
    return this.#recordsOf([...this.#byInterface.find(name), name])
  }

  /** The names of all interfaces and services. */
  *names(): Iterable<string> {
    yield* this.#byInterface.words()
    for (const { service } of this.list()) yield service
  }

  /**
   * Keeps what `draft` answers for what is there; it may be asked again, and throws when that may not be done.
   *
   * @throws {@link StoreError} (rejects with); what `draft` throws.
   */
  put(service: string, draft: (old: NameRecord | undefined) => Draft): Promise<NameRecord> {
    return this.#inTurn(service, async () => {
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const old = this.get(service)
        const wanted = draft(old)
        const record = { ...wanted, version: this.#versionAfter(old, wanted) }
        if (!(await this.#store.put(record, old ?? null))) continue
        this.#tombstones.delete(service)
        this.news.append(service)
        return record
      }
      throw new Busy(`Too many concurrent changes to ${service}. Try again`)
    })
  }

  /** Who renews a name goes on; who takes it begins anew. */
  #versionAfter(old: NameRecord | undefined, { boot }: Draft): NameVersion {
    if (old && old.boot === boot) return { ...old.version, count: old.version.count + 1, origin: this.id }
    if (old) this.#clock.see(old.version.epoch)
    return { epoch: this.#clock.tick(), count: 0, origin: this.id }
  }

  /** Forgets a name if `mayGo` says so of its record. */
  delete(service: string, mayGo: (old: NameRecord) => boolean): Promise<boolean> {
    return this.#inTurn(service, async () => {
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const old = this.get(service)
        if (!old || !mayGo(old)) return false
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
    this.news.append(service)
  }

  /** Takes in what another nameserver says, if it is news; whether it is. */
  merge(entry: NameEntry): Promise<boolean> {
    const service = 'gone' in entry ? entry.gone : entry.record.service
    const version = 'gone' in entry ? entry.version : entry.record.version
    return this.#inTurn(service, async () => {
      const known = this.get(service)?.version ?? this.#tombstoneOf(service)?.version
      if (entry.left <= 0 || (known && compareVersions(version, known) <= 0)) return false
      this.#clock.see(version.epoch)
      const expires = Date.now() + entry.left
      if ('gone' in entry) {
        await this.#store.delete(service)
        this.#markDeleted(service, { version, until: expires })
        return true
      }
      await this.#store.put({ ...entry.record, expires })
      this.#tombstones.delete(service)
      this.news.append(service)
      return true
    })
  }

  #tombstoneOf(service: string): Tombstone | undefined {
    const tombstone = this.#tombstones.get(service)
    if (!tombstone || tombstone.until > Date.now()) return tombstone
    this.#tombstones.delete(service)
    return undefined
  }

  /** What is known of names: of all if absent. */
  entries(services?: Iterable<string>): NameEntry[] {
    const names = new Set(
      services ?? [...this.list().map((each) => each.service), ...this.#tombstones.keys()],
    )
    return [...names].flatMap((each) => this.#entryOf(each) ?? [])
  }

  #entryOf(service: string): NameEntry | null {
    const record = this.get(service)
    if (record) return { record, left: record.expires - Date.now() }
    const tombstone = this.#tombstoneOf(service)
    return tombstone
      ? { gone: service, version: tombstone.version, left: tombstone.until - Date.now() }
      : null
  }

  /** What is done with a name is done before the next begins. */
  #inTurn<Result>(service: string, body: () => Promise<Result>): Promise<Result> {
    const before = this.#turns.get(service) ?? Promise.resolve()
    const turn = before.then(body, body)
    this.#turns.set(service, turn)
    const done = (): void => {
      if (this.#turns.get(service) === turn) this.#turns.delete(service)
    }
    turn.then(done, done)
    return turn
  }

  /** Who reads what changes gets what there is, and then the end. */
  endReading(): void {
    this.changes.close()
    this.news.close()
  }

  /** Ends it, and its store. */
  async close(): Promise<void> {
    await Promise.allSettled(this.#turns.values())
    this.#stop()
    await this.#store.close()
  }
}
