// The jobs that an engine has, in their order, with the clocks of those that run.

import { PatientTimer } from '../host/patient-timer.ts'
import type { Job } from './job.ts'
import { loadTimeoutError, timeoutError } from './stop-reasons.ts'

/** A job that was sent. */
export interface Sent<Engine> {
  readonly job: Job<Engine>
  /** Why it is no longer wanted. */
  reason: { error: unknown } | null
  timer: PatientTimer | null
  /** Whether its timer is that for loading its function. */
  isLoading: boolean
  /** An interrupt of whatever runs was requested when it had been sent already. */
  isExposed: boolean
}

export interface Clocks<Engine> {
  /** Whether the engine must load the job's function first, and reports when it has. */
  mustLoad(job: Job<Engine>): boolean
  expired(task: number, sent: Sent<Engine>, error: unknown): void
}

/** What a timer of Node.js can wait. */
const LONGEST_TIMER = 2 ** 31 - 1
/** Milliseconds that loading the function of a task with a shorter timeout may take. */
const LONGEST_LOAD = 30_000

export class SentJobs<Engine> {
  readonly all = new Map<number, Sent<Engine>>()
  /** Milliseconds that they will probably take. */
  load = 0
  readonly #concurrency: number
  readonly #clocks: Clocks<Engine>

  constructor(concurrency: number, clocks: Clocks<Engine>) {
    this.#concurrency = concurrency
    this.#clocks = clocks
  }

  /** Whether there is a job that is not a request of an open stream. */
  get hasTasks(): boolean {
    for (const { job } of this.all.values()) if (!job.home) return true
    return false
  }

  add(task: number, job: Job<Engine>): void {
    this.load += job.expected
    this.all.set(task, { job, reason: null, timer: null, isLoading: false, isExposed: false })
    if (job.timeout !== undefined) this.watch()
  }

  take(task: number): Sent<Engine> | undefined {
    const sent = this.all.get(task)
    if (sent === undefined) return undefined
    this.all.delete(task)
    sent.timer?.clear()
    this.load = this.all.size === 0 ? 0 : this.load - sent.job.expected
    // Infinity less Infinity
    if (Number.isNaN(this.load))
      this.load = [...this.all.values()].reduce((sum, { job }) => sum + job.expected, 0)
    return sent
  }

  takeAll(): [task: number, Sent<Engine>][] {
    const taken = [...this.all]
    for (const [task] of taken) this.take(task)
    return taken
  }

  /** Starts the clocks of jobs that run now: neither waiting nor loading their function counts. */
  watch(): void {
    let running = this.#concurrency
    for (const [task, sent] of this.all) {
      if (running-- === 0) return
      const { timeout } = sent.job
      if (timeout === undefined || timeout > LONGEST_TIMER) continue
      const isLoading = this.#clocks.mustLoad(sent.job)
      if (sent.timer !== null && isLoading === sent.isLoading) continue
      const time = isLoading ? Math.max(timeout, LONGEST_LOAD) : timeout
      const error = () => (isLoading ? loadTimeoutError(sent.job.name, time) : timeoutError(timeout))
      sent.timer?.clear()
      sent.isLoading = isLoading
      sent.timer = new PatientTimer(time, () => this.#clocks.expired(task, sent, error()))
    }
  }
}
