import type { NameVersion } from '../services/nameserver-api.ts'

/**
 * The marker of a record that was removed or replaced. It is kept until that record's lease would have ended,
 * because other nameservers may still have the record and would replicate it back.
 */
export interface Tombstone {
  /** The name of the service. */
  readonly service: string
  /** Records of this or an earlier version are not accepted from other nameservers. */
  readonly version: NameVersion
  /** When the tombstone expires, in milliseconds since the Unix epoch. */
  readonly until: number
}

/**
 * The table size that triggers the first sweep, which removes expired tombstones. If a sweep leaves N
 * tombstones, the next sweep runs at a size of `2 * N + MIN_SWEEP_SIZE`.
 */
const MIN_SWEEP_SIZE = 1000

/** The tombstones that have not expired, by the names of their services. */
export class Tombstones {
  readonly #byService = new Map<string, Tombstone>()
  #sweepSize = MIN_SWEEP_SIZE

  get(service: string): Tombstone | undefined {
    const tombstone = this.#byService.get(service)
    return tombstone && tombstone.until > Date.now() ? tombstone : undefined
  }

  set(tombstone: Tombstone): void {
    this.#byService.set(tombstone.service, tombstone)
    if (this.#byService.size >= this.#sweepSize) this.#sweep()
  }

  list(): Tombstone[] {
    this.#sweep()
    return [...this.#byService.values()]
  }

  #sweep(): void {
    for (const service of this.#byService.keys()) if (!this.get(service)) this.#byService.delete(service)
    this.#sweepSize = 2 * this.#byService.size + MIN_SWEEP_SIZE
  }
}
