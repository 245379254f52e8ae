import type { NameRecord, NameVersion } from '../services/nameserver-api.ts'

/**
 * Compares two versions of a record by epoch, then count, then origin. Returns a negative number if the first
 * is older, and 0 if they are equal. The order is total, so replicas converge regardless of the order in
 * which records arrive.
 *
 * The epoch is the time at which an owner took the name. It is read from the nameserver's clock, so that a
 * service with a fast clock cannot override the names of others.
 *
 * If two owners have registered the same name at different nameservers, the later owner wins. Letting the
 * first owner win would seem fairer. But the latest update must win among the updates of one owner, and
 * combining these two rules would make the order intransitive.
 */
export function compareVersions(one: NameVersion, other: NameVersion): number {
  if (one.epoch !== other.epoch) return one.epoch - other.epoch
  if (one.count !== other.count) return one.count - other.count
  if (one.origin === other.origin) return 0
  return one.origin < other.origin ? -1 : 1
}

export function isSameVersion(one: NameVersion, other: NameVersion): boolean {
  return compareVersions(one, other) === 0
}

/** Whether `one` has a later version than `other`, or there is no `other`. */
export function isNewer(one: { version: NameVersion }, other: { version: NameVersion } | undefined): boolean {
  return other === undefined || compareVersions(one.version, other.version) > 0
}

type Owner = Pick<NameRecord, 'boot' | 'address'>

/**
 * Whether two records of a name are from the same process. Records that were registered by hand have no
 * `boot` id, so their addresses are compared instead.
 */
export function isSameOwner(one: Owner, other: Owner): boolean {
  return one.boot === other.boot && (one.boot !== '' || one.address.join() === other.address.join())
}

/**
 * Returns a copy of `record` with the tags and data of the second argument. The copy has
 * `tagged: true`, which means that its tags come from a `set_metadata` call.
 */
export function withTagsOf<Draft>(record: Draft, { metadata, data, taggedAt }: NameRecord): Draft {
  return { ...record, metadata, ...(data && { data }), tagged: true, ...(taggedAt && { taggedAt }) }
}

/** Whether both records have the same owner, and `set_metadata` changed `one` more recently than `other`. */
export function hasLaterTags(one: NameRecord, other: NameRecord): boolean {
  if (!one.tagged || !isSameOwner(one, other)) return false
  return !other.tagged || (one.taggedAt ?? 0) > (other.taggedAt ?? Number.POSITIVE_INFINITY)
}

/** A strictly increasing clock that is always ahead of the epochs that it has observed. */
export class EpochClock {
  #last = 0

  tick(): number {
    this.#last = Math.max(Date.now(), this.#last + 1)
    return this.#last
  }

  /** Advances the clock to an epoch from another nameserver. */
  observe(epoch: number): void {
    this.#last = Math.max(this.#last, epoch)
  }
}
