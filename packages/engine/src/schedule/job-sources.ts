// The maps and queues from which an engine takes jobs, in round-robin order.

import type { Job, JobSource, StreamOwner } from './job.ts'

/** The recipient of the jobs. */
export interface JobSink<Engine> {
  /** @param ahead how many milliseconds of work the engine may be sent in advance */
  hasRoom(ahead: number): boolean
  send(job: Job<Engine>): void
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
    while (refused < this.all.size) {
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
