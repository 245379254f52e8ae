// The jobs that were sent to one process, in order, with the timeouts of the running ones.

import { PatientTimer } from '../host/patient-timer.ts'
import type { Job } from './job.ts'
import { loadTimeoutError, timeoutError } from './stop-reasons.ts'

/** A job that was sent. */
export interface Sent<Engine> {
  readonly job: Job<Engine>
  /** The reason why the job was cancelled, or null. */
  reason: { error: unknown } | null
  timer: PatientTimer | null
  /** Whether the timer currently limits the loading of the function, rather than the run. */
  isLoading: boolean
  /** Whether `interrupt()` was called after the job was sent, so that an interrupt is expected. */
  isExposed: boolean
}

export interface Clocks<Engine> {
  /** Returns whether the engine must load the job's function first, and will send LOADED. */
  mustLoad(job: Job<Engine>): boolean
  expired(task: number, sent: Sent<Engine>, error: unknown): void
}

/** The longest delay that a Node.js timer supports. */
const LONGEST_TIMER = 2 ** 31 - 1
/** The time allowed for loading a function, unless the task's own timeout is longer. */
const LONGEST_LOAD = 30_000

export class SentJobs<Engine> {
  readonly all = new Map<number, Sent<Engine>>()
  /** The estimated run time of all jobs, in milliseconds. */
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
    // Infinity minus Infinity is NaN, so recompute the sum
    if (Number.isNaN(this.load))
      this.load = [...this.all.values()].reduce((sum, { job }) => sum + job.expected, 0)
    return sent
  }

  takeAll(): [task: number, Sent<Engine>][] {
    const taken = [...this.all]
    for (const [task] of taken) this.take(task)
    return taken
  }

  /**
   * Starts the timers of the jobs that are now running. Time spent queued or loading the function does not
   * count towards `timeout`.
   */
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
