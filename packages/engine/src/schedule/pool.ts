// A set of engines that share work. Engines can be added and removed while work is running.

import type { EngineQueue, JobSource } from './engine-queue.ts'

export class Pool {
  readonly #engineQueues = new Set<EngineQueue>()
  readonly #sources = new Set<JobSource>()

  get engineQueues(): ReadonlySet<EngineQueue> {
    return this.#engineQueues
  }

  add(engineQueue: EngineQueue): void {
    this.#engineQueues.add(engineQueue)
    for (const source of this.#sources) engineQueue.addSource(source)
    engineQueue.pullJobs()
  }

  remove(engineQueue: EngineQueue): void {
    this.#engineQueues.delete(engineQueue)
    for (const source of [...this.#sources]) {
      engineQueue.removeSource(source)
      source.onEngineLeft()
    }
  }

  addSource(source: JobSource): void {
    this.#sources.add(source)
    for (const engineQueue of this.#engineQueues) engineQueue.addSource(source)
    this.offerJobs()
  }

  removeSource(source: JobSource): void {
    this.#sources.delete(source)
    for (const engineQueue of this.#engineQueues) engineQueue.removeSource(source)
  }

  /** Offers new jobs to the engines, starting with the least busy one. */
  offerJobs(): void {
    const first = this.#findLeastBusy()
    first?.pullJobs()
    for (const engineQueue of this.#engineQueues) if (engineQueue !== first) engineQueue.pullJobs()
  }

  #findLeastBusy(): EngineQueue | undefined {
    let least: EngineQueue | undefined
    for (const engineQueue of this.#engineQueues) {
      if (
        least === undefined ||
        engineQueue.load < least.load ||
        (engineQueue.load === least.load && engineQueue.jobAndStreamCount < least.jobAndStreamCount)
      )
        least = engineQueue
    }
    return least
  }
}
