// Engines that share work. They may come and go while it is done.

import type { Lane, Work } from './lane.ts'

export class Pool {
  readonly #lanes = new Set<Lane>()
  readonly #works = new Set<Work>()

  get lanes(): ReadonlySet<Lane> {
    return this.#lanes
  }

  add(lane: Lane): void {
    this.#lanes.add(lane)
    for (const work of this.#works) lane.join(work)
    lane.offer()
  }

  remove(lane: Lane): void {
    this.#lanes.delete(lane)
    for (const work of [...this.#works]) {
      lane.leave(work)
      work.left()
    }
  }

  begin(work: Work): void {
    this.#works.add(work)
    for (const lane of this.#lanes) lane.join(work)
    this.offer()
  }

  end(work: Work): void {
    this.#works.delete(work)
    for (const lane of this.#lanes) lane.leave(work)
  }

  /** There may be new jobs. The engine with the least to do is asked first. */
  offer(): void {
    const first = this.#leastBusy()
    first?.offer()
    for (const lane of this.#lanes) if (lane !== first) lane.offer()
  }

  #leastBusy(): Lane | undefined {
    let least: Lane | undefined
    for (const lane of this.#lanes) {
      if (
        least === undefined ||
        lane.load < least.load ||
        (lane.load === least.load && lane.pending < least.pending)
      )
        least = lane
    }
    return least
  }
}
