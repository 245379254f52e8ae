// Stops cancelled tasks in stages: a short grace period, then an interrupt, and finally killing the process.

import { DeadlineTimer } from './deadline-timer.ts'

export interface TaskStopperListener {
  /** Returns whether the task is running, as far as the host knows. */
  isRunning(task: number): boolean
  interrupt(task: number): void
  kill(): void
}

/** The time that a task has to react to its aborted signal. */
const INTERRUPT_DELAY_MS = 100
/** The time that an interrupted task has to finish. */
export const KILL_DELAY_MS = 1000
/** The longest time by which an import may delay an interrupt. */
const MAX_IMPORT_MS = 30_000

export class TaskStopper {
  readonly #listener: TaskStopperListener
  /** The cancelled tasks. Each has a timer once it is running. */
  readonly #tasks = new Map<number, DeadlineTimer | null>()

  /** The time at which each task was interrupted. */
  readonly #interruptTimes = new Map<number, number>()

  constructor(listener: TaskStopperListener) {
    this.#listener = listener
  }

  stop(task: number): void {
    if (this.#tasks.has(task)) return
    this.#tasks.set(task, null)
    this.#startTimers()
  }

  /** Interrupts the task at once, without the grace period. */
  interrupt(task: number): void {
    this.#interruptTimes.set(task, performance.now())
    this.#listener.interrupt(task)
    this.#scheduleKill(task)
  }

  /**
   * Postpones the kill while the engine finishes an import, after which the engine interrupts the task
   * itself. Killing would not help, because the new process would repeat the import.
   */
  extendForImport(task: number): void {
    const since = this.#interruptTimes.get(task)
    if (since !== undefined && performance.now() - since < MAX_IMPORT_MS) this.#scheduleKill(task)
  }

  #scheduleKill(task: number): void {
    this.#tasks.get(task)?.clear()
    this.#tasks.set(task, new DeadlineTimer(KILL_DELAY_MS, () => this.#listener.kill()))
  }

  /** Forgets a task that has finished, and starts the timer of the next cancelled task if it now runs. */
  finishTask(task: number): void {
    if (this.#tasks.size === 0) return
    this.#tasks.get(task)?.clear()
    this.#tasks.delete(task)
    this.#interruptTimes.delete(task)
    this.#startTimers()
  }

  end(): void {
    for (const timer of this.#tasks.values()) timer?.clear()
    this.#tasks.clear()
  }

  /**
   * Starts the grace period of each cancelled task that is now running. A queued task gets no timer yet,
   * because its interrupt would stop the task that is running ahead of it.
   */
  #startTimers(): void {
    for (const [task, timer] of this.#tasks) {
      if (timer === null && this.#listener.isRunning(task))
        this.#tasks.set(task, new DeadlineTimer(INTERRUPT_DELAY_MS, () => this.interrupt(task)))
    }
  }
}
