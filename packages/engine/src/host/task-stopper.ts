// Stops cancelled tasks in stages: a short grace period, then an interrupt, and finally killing the process.
// A task that is still running `KILL_DELAY_MS` after its interrupt is called stuck. The program may ask the
// host to postpone the kill, so that the process's other tasks can finish.

import { DeadlineTimer } from './deadline-timer.ts'

export interface TaskStopperListener {
  /** Returns whether the task is running, as far as the host knows. */
  isRunning(task: number): boolean
  interrupt(task: number): void
  /**
   * Kills the engine's process.
   *
   * @param problem an explanation to include in the errors of the other tasks that die with the process
   */
  kill(problem?: string): void
  /**
   * Called instead of `kill` if the kill is postponed.
   *
   * @param silentMs how long the process has left the interrupt unanswered; 0 if it has answered
   */
  onStuck(task: number, silentMs: number): void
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
  /**
   * Maps each cancelled task to the extra time in ms before the process is killed if the task is stuck.
   */
  readonly #postponements = new Map<number, number>()
  /** The tasks whose interrupts the engine has not confirmed with ALIVE. */
  readonly #unconfirmed = new Set<number>()
  #postponedKill: DeadlineTimer | null = null

  constructor(listener: TaskStopperListener) {
    this.#listener = listener
  }

  isStopping(task: number): boolean {
    return this.#tasks.has(task)
  }

  stop(task: number, postponeMs = 0): void {
    this.#postponements.set(task, postponeMs)
    if (this.#tasks.has(task)) return
    this.#tasks.set(task, null)
    this.#startTimers()
  }

  /** Interrupts the task at once, without the grace period. */
  interrupt(task: number): void {
    this.#interruptTimes.set(task, performance.now())
    this.#unconfirmed.add(task)
    this.#listener.interrupt(task)
    this.#scheduleKill(task)
  }

  confirmInterrupt(task: number): void {
    this.#unconfirmed.delete(task)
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
    this.#tasks.set(task, new DeadlineTimer(KILL_DELAY_MS, () => this.#handleStuck(task)))
  }

  #handleStuck(task: number): void {
    const postponeMs = this.#postponements.get(task)
    if (!postponeMs) {
      this.#listener.kill()
      return
    }
    const problem = `It was killed ${postponeMs / 1000} s after another task, which had timed out or was cancelled, could not be interrupted`
    this.#postponedKill ??= new DeadlineTimer(postponeMs, () => this.#listener.kill(problem))
    this.#listener.onStuck(task, this.#unconfirmed.has(task) ? KILL_DELAY_MS : 0)
  }

  /** Forgets a task that has finished, and starts the timer of the next cancelled task if it now runs. */
  finishTask(task: number): void {
    if (this.#tasks.size === 0) return
    this.#tasks.get(task)?.clear()
    this.#tasks.delete(task)
    this.#interruptTimes.delete(task)
    this.#unconfirmed.delete(task)
    this.#postponements.delete(task)
    this.#startTimers()
  }

  end(): void {
    for (const timer of this.#tasks.values()) timer?.clear()
    this.#tasks.clear()
    this.#postponedKill?.clear()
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
