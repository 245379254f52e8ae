import { MAX_TIMER_MS } from '../../../../shared/src/duration.ts'
import type { NameChange, NameRecord } from '../../services/nameserver-api.ts'
import { isSameVersion } from '../record-versions.ts'

/** An in-memory map of records that removes them when they expire. */
export class Records {
  readonly #records = new Map<string, NameRecord>()
  readonly #listeners = new Set<(change: NameChange) => void>()
  #timer: NodeJS.Timeout | undefined
  /** The time at which the expiry timer fires. */
  #nextExpiry = Number.POSITIVE_INFINITY
  #isClosed = false

  get size(): number {
    return this.#records.size
  }

  get(service: string): NameRecord | undefined {
    const record = this.#records.get(service)
    return record && record.expires > Date.now() ? record : undefined
  }

  list(): NameRecord[] {
    const now = Date.now()
    return [...this.#records.values()].filter((each) => each.expires > now)
  }

  /**
   * Whether the service's current record has the same version as `old`. If `old` is null, returns whether the
   * service has no record. If `old` is undefined, always returns true.
   */
  hasVersion(service: string, old: NameRecord | null | undefined): boolean {
    if (old === undefined) return true
    const record = this.get(service)
    if (!record || !old) return !record && !old
    return isSameVersion(record.version, old.version)
  }

  put(record: NameRecord): void {
    if (this.#isClosed) return
    const old = this.get(record.service)
    this.#records.set(record.service, record)
    if (!old || !hasSameContent(old, record)) this.#notify({ type: old ? 'changed' : 'registered', record })
    if (record.expires < this.#nextExpiry) this.#schedule(record.expires)
  }

  /** Extends the expiry of a record. Listeners are not notified, because a renewal is not a change. */
  extend(service: string, expires: number): void {
    const record = this.#records.get(service)
    if (record) this.#records.set(service, { ...record, expires })
  }

  delete(service: string): boolean {
    const record = this.#records.get(service)
    if (!record) return false
    this.#records.delete(service)
    this.#notify({ type: 'gone', record })
    return true
  }

  watch(listener: (change: NameChange) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #notify(change: NameChange): void {
    for (const each of this.#listeners) each(change)
  }

  #schedule(at: number): void {
    clearTimeout(this.#timer)
    this.#nextExpiry = at
    const delay = Math.min(Math.max(1, at - Date.now()), MAX_TIMER_MS)
    this.#timer = setTimeout(() => this.#expire(), delay).unref()
  }

  /** Removes expired records, and schedules the timer for the next expiry. */
  #expire(): void {
    const now = Date.now()
    this.#nextExpiry = Number.POSITIVE_INFINITY
    let earliestExpiry = Number.POSITIVE_INFINITY
    for (const { service, expires } of [...this.#records.values()]) {
      if (expires <= now) this.delete(service)
      else earliestExpiry = Math.min(earliestExpiry, expires)
    }
    if (earliestExpiry < this.#nextExpiry) this.#schedule(earliestExpiry)
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    this.#listeners.clear()
    this.#records.clear()
  }
}

/** Compares two records, ignoring the fields that a renewal changes. */
export function hasSameContent(one: NameRecord, other: NameRecord): boolean {
  return serialiseContent(one) === serialiseContent(other)
}

function serialiseContent({
  address,
  legacyAddress,
  interfaces,
  metadata,
  data,
  key,
  boot,
}: NameRecord): string {
  return JSON.stringify([address, legacyAddress, interfaces, metadata, data, key, boot])
}
