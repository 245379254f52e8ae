import { Engine } from '../engines/engine.ts'
import type { Engines } from '../engines/engines.ts'

/** The maximum number of tasks that an engine is given in advance. */
const MOST_AHEAD = 16
/** The share of its time that an engine may be idle before it gets tasks in advance. */
const IDLE = 0.05

/** How many tasks a worker has at once: one for each engine, and more while they take less time than the way to the server and back. */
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
   * For how many more tasks there is room.
   *
   * @param reserved the number of tasks that are here or asked for
   */
  roomBeside(reserved: number): number {
    const { size } = this
    const room = Math.max(0, size - reserved)
    // Short tasks are asked for several at a time
    return this.#ahead > 0 && room < size / 4 ? 0 : room
  }

  /** A task has waited long, so the others are not as short as they were. */
  reset(): void {
    this.#ahead = 0
  }

  /**
   * Takes note of a task.
   *
   * @param running milliseconds that such a task usually runs
   * @param around milliseconds for its messages
   */
  learn(running: number, around: number): void {
    const wanted = Math.ceil(around / Math.max(running, 0.01) - IDLE)
    this.#ahead = Math.min(MOST_AHEAD, Math.max(0, wanted))
  }
}
