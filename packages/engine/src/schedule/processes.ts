// The processes of one engine. One takes its tasks. A process that reaches `maxTasks` or `maxMemory` while it has open streams is
// retired: a successor takes the tasks, and the retired process ends with its last stream. Making new tasks wait instead would
// block a program that reads two streams in step.

import { MOST_RETIRED } from '../host/options.ts'
import type { DeathBody } from '../message/message.ts'
import type { Home } from './job.ts'
import type { SentJobs } from './sent-jobs.ts'

export interface Process<Engine> extends Home {
  readonly jobs: SentJobs<Engine>
}

export class Processes<Engine> {
  /** The process that takes tasks. */
  current: Process<Engine>
  /** By the link's numbers. */
  readonly retired = new Map<number, Process<Engine>>()
  /** Whether the current process is a successor that has not sent READY yet. */
  isStarting = false
  readonly #newJobs: (number: number) => SentJobs<Engine>

  /** @param number by which the link knows the first process */
  constructor(number: number, newJobs: (number: number) => SentJobs<Engine>) {
    this.#newJobs = newJobs
    this.current = this.#newProcess(number)
  }

  get all(): Process<Engine>[] {
    return [this.current, ...this.retired.values()]
  }

  /** The number of jobs that they have. */
  get pending(): number {
    let count = this.current.jobs.all.size
    if (this.retired.size > 0) for (const { jobs } of this.retired.values()) count += jobs.all.size
    return count
  }

  get canRetire(): boolean {
    return this.retired.size < MOST_RETIRED
  }

  /** The retired process with this number, or else the current one. */
  get(number: number): Process<Engine> {
    return this.retired.get(number) ?? this.current
  }

  /** @param successor the link's number of the process that takes over */
  retire(successor: number): void {
    this.retired.set(this.current.number, this.current)
    this.current = this.#newProcess(successor)
    this.isStarting = true
  }

  /** A process has ended. Unless that is final, its host starts another one under the same number. */
  died(process: Process<Engine>, death: DeathBody): void {
    process.death ??= death
    if (process === this.current) this.current = this.#newProcess(process.number)
    else if (death.final) this.retired.delete(process.number)
  }

  #newProcess(number: number): Process<Engine> {
    return { number, streams: 0, death: null, jobs: this.#newJobs(number) }
  }
}
