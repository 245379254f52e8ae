// The maps and queues from which an engine takes jobs, in round-robin order.

import type { Isolation } from './isolation.ts'
import type { Job, JobSource, StreamOwner } from './job.ts'

/** The recipient of the jobs. */
export interface JobSink<Engine> {
  /**
   * Returns whether the engine can be sent another job.
   *
   * @param ahead how many milliseconds of work the engine may be sent in advance
   */
  hasRoom(ahead: number): boolean
  send(job: Job<Engine>): void
  /** Lets a job run alone on the engine. Null if the engine never runs jobs concurrently. */
  readonly isolation: Isolation<Job<Engine>> | null
}

export class JobSources<Engine> {
  /** The sources, starting with the one whose turn is next. */
  readonly all = new Set<JobSource<Engine>>()
  readonly #engine: Engine
  readonly #sink: JobSink<Engine>

  constructor(engine: Engine, sink: JobSink<Engine>) {
    this.#engine = engine
    this.#sink = sink
  }

  /** Sends jobs while the engine has capacity. */
  sendJobs(): void {
    let refused = 0
    while (refused < this.all.size && !this.#isolate()) {
      const [source] = this.all
      if (source === undefined) return
      this.all.delete(source)
      this.all.add(source)
      const job = this.#sink.hasRoom(source.ahead) ? source.next(this.#engine) : null
      if (job === null) refused++
      else {
        refused = 0
        this.#sink.send(job)
      }
    }
  }

  /**
   * If a job must run alone, tries to start it. Returns true while such a job is waiting or running. No
   * other job may start during that time.
   */
  #isolate(): boolean {
    const { isolation } = this.#sink
    if (isolation === null) return false
    if (isolation.isRunning) return true
    for (const source of this.all) {
      if (!source.isNextSuspect(this.#engine)) continue
      const job = isolation.mayStart() && this.#sink.hasRoom(0) ? source.next(this.#engine) : null
      if (job === null) return true
      isolation.start(job)
      this.#sink.send(job)
      return true
    }
    isolation.stopWaiting()
    return false
  }

  /**
   * Sends the queued stream requests for the processes that `isWanted` accepts, even if the engine has no
   * capacity for other jobs.
   */
  sendRequests(isWanted: (owner: StreamOwner) => boolean): void {
    for (const source of [...this.all]) {
      const next = () => source.nextRequest?.(this.#engine, isWanted)
      for (let job = next(); job; job = next()) this.#sink.send(job)
    }
  }
}
