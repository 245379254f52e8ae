/** When the process of an engine is replaced. */
export interface Limits {
  maxTasks?: number | undefined
  maxMemory?: number | undefined
}

/** Counts the work of an engine's process, and decides when it is replaced. */
export class Lifetime {
  /** Its open streams. They postpone the replacement, because their generators would be lost. */
  streams = 0
  readonly #maxTasks: number
  readonly #maxMemory: number | undefined
  #calls = 0
  #isTooLarge = false

  constructor({ maxTasks = Number.POSITIVE_INFINITY, maxMemory }: Limits) {
    this.#maxTasks = maxTasks
    this.#maxMemory = maxMemory === Number.POSITIVE_INFINITY ? undefined : maxMemory
  }

  /** Whether its memory is checked between any two tasks, so it gets none in advance. */
  get watchesMemory(): boolean {
    return this.#maxMemory !== undefined
  }

  /** The maximum number of items in its next list. */
  get longestList(): number {
    return this.watchesMemory ? 1 : Math.max(1, this.#maxTasks - this.#calls)
  }

  /** The option because of which it gets no more tasks, or null. */
  get exceeded(): keyof Limits | null {
    if (this.streams > 0) return null
    if (this.#calls >= this.#maxTasks) return 'maxTasks'
    return this.#isTooLarge ? 'maxMemory' : null
  }

  count(calls: number): void {
    this.#calls += calls
  }

  /** @param bytes of its memory after a task */
  measure(bytes: number): void {
    if (this.#maxMemory !== undefined) this.#isTooLarge = bytes > this.#maxMemory
  }

  /** It has a new process. */
  reset(): void {
    this.streams = 0
    this.#calls = 0
    this.#isTooLarge = false
  }
}
