// The maps and queues from which an engine takes jobs, in round-robin order.

import type { Home, Job, Work } from './job.ts'

/** The recipient of the jobs. */
export interface Taker<Engine> {
  /** @param ahead how many milliseconds of work the engine may be sent in advance */
  hasRoom(ahead: number): boolean
  send(job: Job<Engine>): void
}

export class Works<Engine> {
  /** The sources, starting with the one whose turn is next. */
  readonly all = new Set<Work<Engine>>()
  readonly #engine: Engine
  readonly #taker: Taker<Engine>

  constructor(engine: Engine, taker: Taker<Engine>) {
    this.#engine = engine
    this.#taker = taker
  }

  /** Sends jobs while the engine has capacity. */
  sendJobs(): void {
    let refused = 0
    while (refused < this.all.size) {
      const [work] = this.all
      if (work === undefined) return
      this.all.delete(work)
      this.all.add(work)
      const job = this.#taker.hasRoom(work.ahead) ? work.next(this.#engine) : null
      if (job === null) refused++
      else {
        refused = 0
        this.#taker.send(job)
      }
    }
  }

  /**
   * Sends the stream requests whose process satisfies the predicate, even if the engine has no capacity for
   * other jobs.
   */
  sendRequests(isWanted: (home: Home) => boolean): void {
    for (const work of [...this.all]) {
      const next = () => work.nextRequest?.(this.#engine, isWanted)
      for (let job = next(); job; job = next()) this.#taker.send(job)
    }
  }
}
