// The processes of one engine. One takes its tasks. A process that reaches `maxTasks` or `maxMemory` while it has open streams is
// retired: a successor takes the tasks, and the retired process ends with its last stream. Making new tasks wait instead would
// block a program that reads two streams in step.

import { MOST_RETIRED } from '../host/options.ts'
import type { Link } from '../links/link.ts'
import { type DeathBody, KIND, TIMED_OUT } from '../message/message.ts'
import type { Home, Job } from './job.ts'
import { type Sent, SentJobs } from './sent-jobs.ts'

export interface Process<Engine> extends Home {
  readonly jobs: SentJobs<Engine>
}

export interface ProcessSettings<Engine> {
  readonly concurrency: number
  /** Whether the engine must load the job's function first, and reports when it has. */
  mustLoad(job: Job<Engine>): boolean
}

/** Tasks of all engines have different numbers. */
let lastTask = 0

export class Processes<Engine> {
  /** The process that takes tasks. */
  current: Process<Engine>
  /** By the link's numbers. */
  readonly retired = new Map<number, Process<Engine>>()
  /** Whether the current process is a successor that has not sent READY yet. */
  isStarting = false
  readonly #link: Link
  readonly #settings: ProcessSettings<Engine>

  /** @param number by which the link knows the first process */
  constructor(link: Link, number: number, settings: ProcessSettings<Engine>) {
    this.#link = link
    this.#settings = settings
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

  /** Sends a request of a stream to its process. Other jobs go to the current one, which also reports that a stream's process has ended. */
  send(job: Job<Engine>): void {
    const task = ++lastTask
    const { number: engine, jobs } = job.home?.death === null ? this.get(job.home.number) : this.current
    jobs.add(task, job)
    this.#link.send({ kind: job.kind, task, body: job.body, frames: job.frames, engine })
  }

  jobOf(task: number): Job<Engine> | undefined {
    return this.all.find(({ jobs }) => jobs.all.has(task))?.jobs.all.get(task)?.job
  }

  cancel(job: Job<Engine>, error: unknown): void {
    for (const { number, jobs } of this.all)
      for (const [task, sent] of jobs.all) if (sent.job === job) this.#cancel(number, task, sent, error)
  }

  #cancel(engine: number, task: number, sent: Sent<Engine>, error: unknown): void {
    if (sent.reason !== null) return
    sent.reason = { error }
    const body = error instanceof DOMException && error.name === 'TimeoutError' ? TIMED_OUT : 'null'
    this.#link.send({ kind: KIND.CANCEL, task, body, engine })
  }

  interrupt({ number, jobs }: Process<Engine>): void {
    if (jobs.all.size === 0) return
    for (const sent of jobs.all.values()) sent.isExposed = true
    this.#link.send({ kind: KIND.INTERRUPT, task: 0, body: 'null', engine: number })
  }

  /** A stream has ended. A retired process ends with its last one. */
  release(home: Home): void {
    if (--home.streams === 0 && home !== this.current) void this.#link.stop(home.number)
  }

  stopRetired(): void {
    for (const number of this.retired.keys()) void this.#link.stop(number)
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
    // A retired process needs no replacement. Not at once, because the host is still reporting the death
    else queueMicrotask(() => void this.#link.stop(process.number))
  }

  #newProcess(number: number): Process<Engine> {
    const { concurrency, mustLoad } = this.#settings
    const jobs = new SentJobs<Engine>(concurrency, {
      mustLoad,
      expired: (task, sent, error) => this.#cancel(number, task, sent, error),
    })
    return { number, streams: 0, death: null, jobs }
  }
}
