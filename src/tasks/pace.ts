const MAX_BATCH_TASKS = 1024
/** A batch should take ten round trips, within these bounds. */
const MIN_BATCH_MS = 10
const MAX_BATCH_MS = 1000
const ROUND_TRIPS_PER_BATCH = 10
/** The weight that earlier batches keep in the mean duration of a task. */
const DECAY = 0.95
/** A few round trips can all be slow on a busy machine, so the shortest counts only after this many. */
const MIN_ROUND_TRIPS = 4
/** A worker is distant if none of this many round trips was shorter than this. */
const DISTANT_ROUND_TRIPS = 16
const DISTANT_MS = 10

/** What became of a batch. */
export interface Measurement {
  /** The time from sending the batch until its reply, and the part of it in which the worker has worked. */
  readonly elapsedMs: number
  readonly workMs: number
  /** The number of tasks in the batch, and of those that the worker has finished. */
  readonly sent: number
  readonly done: number
}

/** Sizes the batches of one worker, by the duration of its recent tasks and of its round trips. */
export class Pace {
  batchSize = 1
  #targetMs = MIN_BATCH_MS
  #roundTripMs = Number.POSITIVE_INFINITY
  #roundTrips = 0
  #recentMs = MIN_BATCH_MS
  #recentTasks = 1

  /** The time after which the worker begins no further task of a batch. */
  get budgetMs(): number {
    return Math.round(2 * this.#targetMs)
  }

  /** Whether sending many tasks one by one would take very long. */
  get isDistant(): boolean {
    return this.#roundTrips >= DISTANT_ROUND_TRIPS && this.#roundTripMs >= DISTANT_MS
  }

  /** Whether a batch that took this long must have had a long task. */
  isOverrun(workMs: number): boolean {
    return workMs > 2 * this.budgetMs
  }

  /** Batches grow by doubling, and one long task makes them start again. */
  measure({ elapsedMs, workMs, sent, done }: Measurement): void {
    this.#measureRoundTrip(elapsedMs - workMs)
    if (done === 0) return

    const isOverrun = this.isOverrun(workMs)
    this.#recentMs = isOverrun ? workMs : this.#recentMs * DECAY + workMs
    this.#recentTasks = isOverrun ? 1 : this.#recentTasks * DECAY + done

    const fitting = Math.floor((this.#targetMs * this.#recentTasks) / this.#recentMs)
    const doubled = 2 * (done < sent ? done : this.batchSize)
    this.batchSize = Math.max(1, Math.min(fitting, doubled, MAX_BATCH_TASKS))
  }

  #measureRoundTrip(milliseconds: number): void {
    this.#roundTripMs = Math.min(this.#roundTripMs, milliseconds)
    if (++this.#roundTrips < MIN_ROUND_TRIPS) return
    this.#targetMs = Math.min(Math.max(ROUND_TRIPS_PER_BATCH * this.#roundTripMs, MIN_BATCH_MS), MAX_BATCH_MS)
  }
}
