// Tasks that are no longer wanted: each has a moment to end by itself, then it is interrupted, and at last its process is killed.

import { PatientTimer } from './patient-timer.ts'

export interface StoppingListener {
  /** Whether the engine works on it, as far as is known here. */
  isRunning(task: number): boolean
  interrupt(task: number): void
  kill(): void
}

/** Milliseconds in which a task may notice that its signal was aborted. */
const UNTIL_INTERRUPT = 100
/** Milliseconds in which an interrupted task must have ended. */
const UNTIL_KILL = 1000
/** Milliseconds for which an import may delay an interrupt. */
const LONGEST_IMPORT = 30_000

export class Stopping {
  readonly #listener: StoppingListener
  /** Unwanted tasks, with the timer of those that run. */
  readonly #tasks = new Map<number, PatientTimer | null>()

  /** When tasks were interrupted. */
  readonly #interrupted = new Map<number, number>()

  constructor(listener: StoppingListener) {
    this.#listener = listener
  }

  stop(task: number): void {
    if (this.#tasks.has(task)) return
    this.#tasks.set(task, null)
    this.#watch()
  }

  /** Without the moment before. */
  interrupt(task: number): void {
    this.#interrupted.set(task, performance.now())
    this.#listener.interrupt(task)
    this.#killLater(task)
  }

  /** The engine interrupts the task when its import has ended. If it were killed, its replacement would begin the same import. */
  importing(task: number): void {
    const since = this.#interrupted.get(task)
    if (since !== undefined && performance.now() - since < LONGEST_IMPORT) this.#killLater(task)
  }

  #killLater(task: number): void {
    this.#tasks.get(task)?.clear()
    this.#tasks.set(task, new PatientTimer(UNTIL_KILL, () => this.#listener.kill()))
  }

  /** A task has its answer, so another one may run now. */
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

  /** The time of a task that waits behind others begins when it runs: they must not be hit in its place. */
  #watch(): void {
    for (const [task, timer] of this.#tasks) {
      if (timer === null && this.#listener.isRunning(task))
        this.#tasks.set(task, new PatientTimer(UNTIL_INTERRUPT, () => this.interrupt(task)))
    }
  }
}
