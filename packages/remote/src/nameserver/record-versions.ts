import type { NameVersion } from '../services/nameserver-api.ts'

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
