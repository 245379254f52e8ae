import type { NameRecord } from '../../services/nameserver-api.ts'
import { type EtcdPair, fromBase64 } from './etcd-client.ts'
import { Records } from './records.ts'

/** The metadata of a key in etcd. */
interface KeyState {
  /** The revision of the key's last change. */
  readonly revision: number
  /** The id of the key's lease. */
  readonly lease: string | undefined
  /** Whether the value is a record. Other programs may also write keys under the prefix. */
  readonly isRecord: boolean
}

/** A record as it is stored in etcd. If it has a `ttl`, that is its real lease. */
type StoredRecord = NameRecord & { ttl?: number }

/**
 * The minimum time that a record is kept without confirmation from etcd. Detecting a stalled member of the
 * cluster takes less time, so records do not expire meanwhile.
 */
const MIN_LIFETIME_MS = 15_000

/**
 * The local copy of the records in etcd. Normally a record is removed when etcd reports its deletion. If etcd
 * becomes unreachable, the record expires one lease after etcd last confirmed it.
 */
export class EtcdCopy {
  readonly records: Records = new Records()
  /** The copy has all changes up to this revision. */
  revision = 0
  readonly #prefix: string
  readonly #keys = new Map<string, KeyState>()

  constructor(prefix: string) {
    this.#prefix = prefix
  }

  /** The number of keys, including those that are not records. */
  get size(): number {
    return this.#keys.size
  }

  stateOf(service: string): KeyState | undefined {
    return this.#keys.get(service)
  }

  serviceOf({ key }: EtcdPair): string {
    return fromBase64(key).slice(this.#prefix.length)
  }

  /**
   * Updates the copy with the state of a key at a revision. `pair` is undefined if the key does not exist.
   * Does nothing if the copy already has a later revision.
   */
  applyPair(service: string, pair: EtcdPair | undefined, revision: number): void {
    const state = this.#keys.get(service)
    if (revision < this.revision || revision < (state?.revision ?? 0)) return
    if (!pair) {
      this.#keys.delete(service)
      this.records.delete(service)
      return
    }

    const modRevision = Number(pair.mod_revision)
    if (state?.revision === modRevision && this.records.get(service)) return
    const record = parseRecord(pair.value)
    const isRecord = record?.service === service
    this.#keys.set(service, { revision: modRevision, lease: pair.lease, isRecord })
    if (isRecord) this.records.put(withLocalExpiry(record))
    else this.records.delete(service)
  }

  /** Applies a record that this nameserver has written. */
  applyWrite(record: NameRecord, revision: number, lease: string): void {
    const { service } = record
    if (revision <= Math.max(this.revision, this.#keys.get(service)?.revision ?? 0)) return
    this.#keys.set(service, { revision, lease, isRecord: true })
    this.records.put(withLocalExpiry(record))
  }

  /** Applies a renewal, unless the key has changed since `revision`. */
  applyRenewal(record: NameRecord, revision: number): void {
    if (this.#keys.get(record.service)?.revision === revision) this.records.put(withLocalExpiry(record))
  }

  /**
   * Extends the expiry of all records. Called when etcd has confirmed that the copy is up to date. Returns
   * false if a record has already expired locally, for example while the machine was suspended.
   */
  confirm(): boolean {
    let isComplete = true
    for (const [service, { isRecord }] of this.#keys) {
      const record = this.records.get(service)
      if (record) this.records.extend(service, expiryOf(record))
      else if (isRecord) isComplete = false
    }
    return isComplete
  }

  /** Replaces the copy with a snapshot from etcd. */
  replace(pairs: readonly EtcdPair[], revision: number): void {
    const services = new Set(pairs.map((each) => this.serviceOf(each)))
    for (const each of [...this.#keys.keys()])
      if (!services.has(each)) this.applyPair(each, undefined, revision)
    for (const each of pairs) this.applyPair(this.serviceOf(each), each, revision)
    this.revision = Math.max(this.revision, revision)
  }

  /**
   * Forgets all known revisions. Called when etcd has lost data. The records stay until their leases end, so
   * that services can still be found.
   */
  resetRevisions(): void {
    this.revision = 0
    this.#keys.clear()
  }
}

function expiryOf({ lease }: NameRecord): number {
  return Date.now() + Math.max(lease, MIN_LIFETIME_MS)
}

/**
 * Returns the record with an expiry that counts from now. The stored expiry is from another nameserver's
 * clock, which may differ. When the record really expires, etcd reports its deletion.
 */
function withLocalExpiry(record: NameRecord): NameRecord {
  return { ...record, expires: expiryOf(record) }
}

/** Parses a value. Returns null if it is not a record, because other programs may write under the prefix. */
function parseRecord(value: string | undefined): NameRecord | null {
  try {
    const { ttl, ...record } = JSON.parse(fromBase64(value)) as StoredRecord
    const isRecord =
      typeof record.service === 'string' &&
      [record.address, record.interfaces, record.metadata].every(Array.isArray) &&
      typeof record.lease === 'number' &&
      typeof record.version?.epoch === 'number'
    return isRecord ? { ...record, lease: ttl ?? record.lease } : null
  } catch {
    return null
  }
}
