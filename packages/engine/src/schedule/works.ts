// The maps and queues that an engine takes jobs from, in turn.

import type { Home, Job, Work } from './job.ts'

/** What the jobs are sent to. */
export interface Taker<Engine> {
  /** @param ahead milliseconds of work that the engine may have in advance */
  hasRoom(ahead: number): boolean
  send(job: Job<Engine>): void
}

export class Works<Engine> {
  /** The one whose turn is next comes first. */
  readonly all = new Set<Work<Engine>>()
  readonly #engine: Engine
  readonly #taker: Taker<Engine>

  constructor(engine: Engine, taker: Taker<Engine>) {
    this.#engine = engine
    this.#taker = taker
  }

  /** Sends jobs as long as there is room. */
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

  /** Sends the requests of streams whose process passes the test, even if there is no room for other jobs. */
  sendRequests(isWanted: (home: Home) => boolean): void {
    for (const work of [...this.all]) {
      const next = () => work.nextRequest?.(this.#engine, isWanted)
      for (let job = next(); job; job = next()) this.#taker.send(job)
    }
  }
}
