// A set of engines that share work. Engines can be added and removed while work is running.

import type { EngineQueue, Work } from './engine-queue.ts'

export class Pool {
  readonly #engineQueues = new Set<EngineQueue>()
  readonly #works = new Set<Work>()

  get engineQueues(): ReadonlySet<EngineQueue> {
    return this.#engineQueues
  }

  add(engineQueue: EngineQueue): void {
    this.#engineQueues.add(engineQueue)
    for (const work of this.#works) engineQueue.join(work)
    engineQueue.offer()
  }

  remove(engineQueue: EngineQueue): void {
    this.#engineQueues.delete(engineQueue)
    for (const work of [...this.#works]) {
      engineQueue.leave(work)
      work.left()
    }
  }

  begin(work: Work): void {
    this.#works.add(work)
    for (const engineQueue of this.#engineQueues) engineQueue.join(work)
    this.offer()
  }

  end(work: Work): void {
    this.#works.delete(work)
    for (const engineQueue of this.#engineQueues) engineQueue.leave(work)
  }

  /** Offers new jobs to the engines, starting with the least busy one. */
  offer(): void {
    const first = this.#leastBusy()
    first?.offer()
    for (const engineQueue of this.#engineQueues) if (engineQueue !== first) engineQueue.offer()
  }

  #leastBusy(): EngineQueue | undefined {
    let least: EngineQueue | undefined
    for (const engineQueue of this.#engineQueues) {
      if (
        least === undefined ||
        engineQueue.load < least.load ||
        (engineQueue.load === least.load && engineQueue.commitments < least.commitments)
      )
        least = engineQueue
    }
    return least
  }
}
