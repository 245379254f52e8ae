import type { Pool } from '../schedule/pool.ts'

/** The maximum number of tasks that an engine is given in advance. */
const MAX_PREFETCH = 64
/** The fraction of its time that an engine may be idle before it is given tasks in advance. */
const MAX_IDLE_FRACTION = 0.05

/**
 * Decides how many tasks a worker holds at once: one per engine, and more if tasks are short compared with
 * the round trip to the server.
 */
export class Capacity {
  readonly #pool: Pool
  #prefetch = 0

  constructor(pool: Pool) {
    this.#pool = pool
  }

  get size(): number {
    return this.#places * (1 + this.#prefetch)
  }

  get #places(): number {
    let places = 0
    for (const { isGone, concurrency } of this.#pool.engineQueues) if (!isGone) places += concurrency
    return places
  }

  /**
   * Returns the number of additional tasks to request.
   *
   * @param reserved the number of tasks that are already held or requested
   */
  getRoom(reserved: number): number {
    const { size } = this
    const room = Math.max(0, size - reserved)
    // While prefetching, wait until a quarter of the capacity is free, so that each request fetches several
    // tasks
    return this.#prefetch > 0 && room < size / 4 ? 0 : room
  }

  /** Stops prefetching. Called when a task has waited too long, which shows that tasks have become slower. */
  reset(): void {
    this.#prefetch = 0
  }

  /**
   * Adjusts the number of tasks to prefetch, based on a task that has just finished.
   *
   * @param runMs the average run time of the task's function, in milliseconds
   * @param overheadMs the time spent on the task's messages to and from the server, in milliseconds
   * @param maxTasks how many tasks of this size fit into the connection's byte budget
   */
  recordTask(runMs: number, overheadMs: number, maxTasks: number): void {
    const wanted = Math.ceil(overheadMs / Math.max(runMs, 0.01) - MAX_IDLE_FRACTION)
    this.#prefetch = Math.min(MAX_PREFETCH, Math.ceil(maxTasks / this.#places), Math.max(0, wanted))
  }
}
