// Stops cancelled tasks in stages: a short grace period, then an interrupt, and finally killing the process.

import { PatientTimer } from './patient-timer.ts'

export interface StoppingListener {
  /** Returns whether the task is running, as far as the host knows. */
  isRunning(task: number): boolean
  interrupt(task: number): void
  kill(): void
}

/** The time that a task has to react to its aborted signal. */
const UNTIL_INTERRUPT = 100
/** The time that an interrupted task has to finish. */
const UNTIL_KILL = 1000
/** The longest time by which an import may delay an interrupt. */
const LONGEST_IMPORT = 30_000

export class Stopping {
  readonly #listener: StoppingListener
  /** The cancelled tasks. Each has a timer once it is running. */
  readonly #tasks = new Map<number, PatientTimer | null>()

  /** The time at which each task was interrupted. */
  readonly #interrupted = new Map<number, number>()

  constructor(listener: StoppingListener) {
    this.#listener = listener
  }

  stop(task: number): void {
    if (this.#tasks.has(task)) return
    this.#tasks.set(task, null)
    this.#watch()
  }

  /** Interrupts the task at once, without the grace period. */
  interrupt(task: number): void {
    this.#interrupted.set(task, performance.now())
    this.#listener.interrupt(task)
    this.#killLater(task)
  }

  /**
   * Postpones the kill while the engine finishes an import, after which it interrupts the task itself. A
   * replacement would only start the same import again.
   */
  importing(task: number): void {
    const since = this.#interrupted.get(task)
    if (since !== undefined && performance.now() - since < LONGEST_IMPORT) this.#killLater(task)
  }

  #killLater(task: number): void {
    this.#tasks.get(task)?.clear()
    this.#tasks.set(task, new PatientTimer(UNTIL_KILL, () => this.#listener.kill()))
  }

  /** Forgets a task that has finished, and starts the timer of the next cancelled task if it now runs. */
  ended(task: number): void {
    if (this.#tasks.size === 0) return
    this.#tasks.get(task)?.clear()
    this.#tasks.delete(task)
    this.#interrupted.delete(task)
    this.#watch()
  }

  end(): void {
    for (const timer of this.#tasks.values()) timer?.clear()
    this.#tasks.clear()
  }

  /**
   * Starts the grace period of cancelled tasks that are now running. Starting it earlier would interrupt the
   * tasks ahead of them.
   */
  #watch(): void {
    for (const [task, timer] of this.#tasks) {
      if (timer === null && this.#listener.isRunning(task))
        this.#tasks.set(task, new PatientTimer(UNTIL_INTERRUPT, () => this.interrupt(task)))
    }
  }
}
