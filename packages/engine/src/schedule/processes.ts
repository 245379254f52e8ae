// The processes of one engine. Only the current process takes new tasks. It is retired if:
// - it reaches `maxTasks` or `maxMemory` while it has open streams
// - it has a stuck task: a cancelled task that cannot be interrupted
//
// A successor then takes the new tasks, and the retired process exits after its last stream. If new
// tasks had to wait for that exit, a program that reads two streams in lockstep would deadlock.

import { MAX_RETIRED_PROCESSES } from '../host/options.ts'
import type { Link } from '../links/link.ts'
import { type DeathBody, IMMEDIATE_KILL_BODY, KIND, TIMEOUT_CANCEL_BODY } from '../message/message.ts'
import type { Job, StreamOwner } from './job.ts'
import { type SentJob, SentJobs } from './sent-jobs.ts'

export interface Process<Engine> extends StreamOwner {
  readonly jobs: SentJobs<Engine>
  /**
   * Whether a task is stuck. If so, the process gets no new tasks, and is killed once its other work has
   * finished.
   */
  hasStuckTask: boolean
}

export interface ProcessSettings<Engine> {
  readonly concurrency: number
  /** Whether each task runs in its own thread, so that a stuck task does not block the others. */
  readonly isThreaded: boolean
  /** Returns whether the engine must load the job's function first, and will send LOADED. */
  mustLoad(job: Job<Engine>): boolean
}

/**
 * How long a process's other tasks may keep running once a task is stuck. The time is limited because a stuck
 * call that holds Python's GIL would block them forever.
 */
export const STUCK_GRACE_MS = 30_000

/** The last task number used. The counter is shared, so that task numbers are unique across all engines. */
let lastTaskNumber = 0

export class Processes<Engine> {
  /** The process that takes tasks. */
  current: Process<Engine>
  /** The retired processes, keyed by the link's number. */
  readonly retired = new Map<number, Process<Engine>>()
  readonly #link: Link
  readonly #settings: ProcessSettings<Engine>

  /** Starts tracking an engine's first process. `number` identifies that process in messages to the host. */
  constructor(link: Link, number: number, settings: ProcessSettings<Engine>) {
    this.#link = link
    this.#settings = settings
    this.current = this.#createProcess(number)
  }

  get all(): Process<Engine>[] {
    return [this.current, ...this.retired.values()]
  }

  /** The number of unfinished jobs in all processes. */
  get pending(): number {
    let count = this.current.jobs.all.size
    if (this.retired.size > 0) for (const { jobs } of this.retired.values()) count += jobs.all.size
    return count
  }

  get canRetire(): boolean {
    return this.retired.size < MAX_RETIRED_PROCESSES
  }

  /** Returns the retired process with this number, or else the current process. */
  get(number: number): Process<Engine> {
    return this.retired.get(number) ?? this.current
  }

  /**
   * Sends a job to the current process, or a stream request to the process that owns the stream. If that
   * process has died, the current process receives the request and rejects it.
   */
  send(job: Job<Engine>): void {
    const task = ++lastTaskNumber
    const { number: engine, jobs } = job.owner?.death === null ? this.get(job.owner.number) : this.current
    jobs.add(task, job)
    this.#link.send({ kind: job.kind, task, body: job.body, frames: job.frames, engine })
  }

  findJob(task: number): Job<Engine> | undefined {
    return this.all.find(({ jobs }) => jobs.all.has(task))?.jobs.all.get(task)?.job
  }

  cancel(job: Job<Engine>, error: unknown): void {
    for (const { number, jobs } of this.all)
      for (const [task, sent] of jobs.all) if (sent.job === job) this.#cancel(number, task, sent, error)
  }

  #cancel(engine: number, task: number, sent: SentJob<Engine>, error: unknown): void {
    if (sent.reason !== null) return
    sent.reason = { error }
    const body = error instanceof DOMException && error.name === 'TimeoutError' ? TIMEOUT_CANCEL_BODY : 'null'
    const time = this.#settings.isThreaded ? STUCK_GRACE_MS : 0
    this.#link.send({ kind: KIND.CANCEL, task, time, body, engine })
  }

  /**
   * Asks the host to kill a process that has a stuck task. The process is left running if it has other tasks
   * or streams, and at least one of its threads is not stuck. Returns whether the kill was requested.
   */
  killIfFinished({ number, jobs, streams, hasStuckTask }: Process<Engine>): boolean {
    if (!hasStuckTask) return false
    const sent = [...jobs.all.values()]
    const hasWork = streams > 0 || sent.some(({ reason }) => reason === null)
    const hasThread = sent.filter(({ isAbandoned }) => isAbandoned).length < this.#settings.concurrency
    if (hasWork && hasThread) return false
    this.#link.send({ kind: KIND.KILL, task: 0, body: 'null', engine: number })
    return true
  }

  /**
   * Asks the host to kill a process that no longer responds, provided that its other tasks will run again.
   * Returns whether the kill was requested.
   */
  killIfRetriable({ number, jobs, streams }: Process<Engine>): boolean {
    const running = [...jobs.all.values()].slice(0, this.#settings.concurrency)
    if (streams > 0 || running.some(({ job, reason }) => reason === null && !job.hasRetry)) return false
    this.#link.send({ kind: KIND.KILL, task: 0, body: IMMEDIATE_KILL_BODY, engine: number })
    return true
  }

  interrupt({ number, jobs }: Process<Engine>): void {
    if (jobs.all.size === 0) return
    for (const sent of jobs.all.values()) sent.mayBeInterrupted = true
    this.#link.send({ kind: KIND.INTERRUPT, task: 0, body: 'null', engine: number })
  }

  /** Records that a stream has ended. A retired process is stopped after its last stream. */
  release(owner: StreamOwner): void {
    if (--owner.streams > 0) return
    const process = this.get(owner.number)
    if (process.hasStuckTask) this.killIfFinished(process)
    else if (owner !== this.current) void this.#link.stop(owner.number)
  }

  stopRetired(): void {
    for (const number of this.retired.keys()) void this.#link.stop(number)
  }

  /** Retires the current process, and makes the process with the number `successor` the current one. */
  retire(successor: number): void {
    const { number, jobs } = this.current
    this.retired.set(number, this.current)
    this.current = this.#createProcess(successor)
    // Start the timeouts of the retired process's jobs now. If a job's function is still loading, its
    // timeout normally starts when LOADED arrives, but LOADED is tracked only for the current process
    jobs.startTimers()
  }

  /**
   * Records that a process has exited. Unless the death is final, the host starts another under the same
   * number.
   */
  recordDeath(process: Process<Engine>, death: DeathBody): void {
    process.death ??= death
    if (process === this.current) this.current = this.#createProcess(process.number)
    else if (death.final) this.retired.delete(process.number)
    // A retired process needs no replacement. Stop it asynchronously, because the host is still reporting the
    // death
    else queueMicrotask(() => void this.#link.stop(process.number))
  }

  #createProcess(number: number): Process<Engine> {
    const { concurrency, mustLoad } = this.#settings
    const jobs = new SentJobs<Engine>(concurrency, {
      mustLoad: (job) => number === this.current.number && mustLoad(job),
      onTimeout: (task, sent, error) => this.#cancel(number, task, sent, error),
    })
    return { number, streams: 0, death: null, jobs, hasStuckTask: false }
  }
}
