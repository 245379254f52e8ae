import type { Link } from './link.ts'

/** What a worker has contributed to the sums. */
interface Share {
  slots: number
  capacity: number
}

/** The workers of a scheduler. It finds a free one, and keeps sums over all, in constant time. */
export class Crew {
  /** The slots of all workers, and the number of tasks that would fill them. */
  slots = 0
  capacity = 0
  readonly #shares = new Map<Link, Share>()
  /** The workers that have a free slot, each set in the order in which they get their next batch. */
  readonly #idle = new Set<Link>()
  readonly #partlyBusy = new Set<Link>()

  get size(): number {
    return this.#shares.size
  }

  [Symbol.iterator](): Iterator<Link> {
    return this.#shares.keys()
  }

  /** Returns a worker with a free slot, if possible one that has no batch at all. */
  findFree(): Link | undefined {
    const candidates = this.#idle.size > 0 ? this.#idle : this.#partlyBusy
    return candidates.size > 0 ? candidates.values().next().value : undefined
  }

  /** Adds a worker, or notes that its slots, batches or pace have changed. It goes to the end of the line. */
  update(link: Link): void {
    const share = this.#shares.getOrInsertComputed(link, createShare)
    const capacity = link.slots * link.pace.batchSize
    this.slots += link.slots - share.slots
    this.capacity += capacity - share.capacity
    share.slots = link.slots
    share.capacity = capacity

    this.#idle.delete(link)
    this.#partlyBusy.delete(link)
    if (!link.hasFreeSlot) return
    if (link.batches.size === 0) this.#idle.add(link)
    else this.#partlyBusy.add(link)
  }

  remove(link: Link): void {
    link.slots = 0
    this.update(link)
    this.#shares.delete(link)
  }
}

function createShare(): Share {
  return { slots: 0, capacity: 0 }
}
