// With `concurrency`, a task that kills its engine also ends the engine's other tasks. Each of them loses an
// attempt, and any of them may be the cause. A task that has lost too many attempts (a suspect) is therefore
// retried alone on an engine, so that only the task at fault fails.

/**
 * The number of lost attempts after which a task runs alone. With 1, a single crashed machine would force all
 * of its tasks to run one at a time.
 */
const SUSPECT_ATTEMPTS = 2

/**
 * How long a task that must run alone waits for the running tasks to finish. The wait is limited because they
 * might never finish.
 */
export const ISOLATION_WAIT_MS = 10_000

/** Returns true if a task has lost at least two attempts, or has lost one and is on its last retry. */
export function mustRunAlone(lostAttempts: number, retries: number): boolean {
  return lostAttempts > 0 && lostAttempts >= Math.min(SUSPECT_ATTEMPTS, retries)
}

export interface IsolatedEngine {
  isIdle(): boolean
  /** Called when the wait for the running jobs has timed out. */
  onTimeout(): void
}

/** Tracks the job that runs alone on one engine, or waits to do so. */
export class Isolation<Job> {
  readonly #engine: IsolatedEngine
  #job: Job | null = null
  #timer: NodeJS.Timeout | undefined
  #hasTimedOut = false

  constructor(engine: IsolatedEngine) {
    this.#engine = engine
  }

  get isRunning(): boolean {
    return this.#job !== null
  }

  /** Returns whether a job that must run alone can start now. If not, starts timing its wait. */
  mayStart(): boolean {
    if (this.#engine.isIdle() || this.#hasTimedOut) return true
    this.#timer ??= setTimeout(() => {
      this.#hasTimedOut = true
      this.#engine.onTimeout()
    }, ISOLATION_WAIT_MS).unref()
    return false
  }

  start(job: Job): void {
    this.#job = job
    this.stopWaiting()
  }

  stopWaiting(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#hasTimedOut = false
  }

  /**
   * Records that a job has ended. Without an argument, records that the engine's process has exited or been
   * retired.
   */
  end(job: Job | null = this.#job): void {
    if (job === this.#job) this.#job = null
  }
}
