import { Engine } from '../engines/engine.ts'
import type { Engines } from '../engines/engines.ts'

/** The maximum number of tasks that an engine is given in advance. */
const MOST_AHEAD = 16
/** The fraction of its time that an engine may be idle before it is given tasks in advance. */
const IDLE = 0.05

/**
 * Decides how many tasks a worker holds at once: one per engine, and more if tasks are short compared with
 * the round trip to the server.
 */
export class Capacity {
  readonly #engines: Engines
  #ahead = 0

  constructor(engines: Engines) {
    this.#engines = engines
  }

  get size(): number {
    return [...this.#engines]
      .map(Engine.queueOf)
      .filter((engineQueue) => !engineQueue.isGone)
      .reduce((sum, engineQueue) => sum + engineQueue.concurrency * (1 + this.#ahead), 0)
  }

  /**
   * Returns the number of additional tasks to request.
   *
   * @param reserved the number of tasks that are already held or requested
   */
  roomBeside(reserved: number): number {
    const { size } = this
    const room = Math.max(0, size - reserved)
    // Request short tasks several at a time
    return this.#ahead > 0 && room < size / 4 ? 0 : room
  }

  /** Stops prefetching. Called when a task has waited too long, which shows that tasks have become slower. */
  reset(): void {
    this.#ahead = 0
  }

  /**
   * Adjusts the prefetch depth after a task.
   *
   * @param running the usual run time of such a task, in milliseconds
   * @param around the time spent on its messages, in milliseconds
   */
  learn(running: number, around: number): void {
    const wanted = Math.ceil(around / Math.max(running, 0.01) - IDLE)
    this.#ahead = Math.min(MOST_AHEAD, Math.max(0, wanted))
  }
}
