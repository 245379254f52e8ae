// What a task can know of itself.

import { AsyncLocalStorage } from 'node:async_hooks'

/** Where the runtime of an engine leaves it for the package, of which there may be another copy. */
const CURRENT = Symbol.for('czmq.engine.task')

/** The running task: its abort signal, and a way to report progress. */
export interface Task {
  /** Aborted when the caller no longer wants the result: by its `signal` or `timeout`, or because it stopped reading. */
  readonly signal: AbortSignal
  /** Sends a value to the function `report` in the caller's options. */
  report(value: unknown): void
}

/**
 * The task that this code runs in. In a function that is sent as source, it needs no import.
 *
 * @throws Error outside of a task
 * @example
 * ```ts
 * for (const [index, file] of files.entries()) {
 *   task().signal.throwIfAborted()
 *   await convert(file)
 *   task().report(index / files.length)
 * }
 * ```
 */
export function task(): Task {
  const current = (globalThis as { [CURRENT]?: () => Task | undefined })[CURRENT]?.()
  if (current === undefined) throw new Error('task() was called outside of a task that an engine runs')
  return current
}

/** A task in its engine. */
export class RunningTask implements Task {
  number: number
  start: number = performance.now()
  readonly #report: (task: number, value: unknown) => void
  // Made when it is asked for: most tasks never do
  #controller: AbortController | null = null
  #aborted = false

  constructor(number: number, report: (task: number, value: unknown) => void) {
    this.number = number
    this.#report = report
  }

  /** It goes on under another number. */
  resume(number: number): this {
    this.number = number
    this.start = performance.now()
    return this
  }

  get isAborted(): boolean {
    return this.#aborted
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController()
    if (this.#aborted) this.#controller.abort()
    return this.#controller.signal
  }

  report(value: unknown): void {
    this.#report(this.number, value)
  }

  abort(): void {
    this.#aborted = true
    this.#controller?.abort()
  }
}

/** Knows which task runs; with several at once, which of them the code belongs to that asks. */
export class CurrentTask {
  readonly #storage: AsyncLocalStorage<RunningTask> | null
  #only: RunningTask | undefined

  /** @param concurrency so many run at once */
  constructor(concurrency: number) {
    this.#storage = concurrency > 1 ? new AsyncLocalStorage() : null
    Object.defineProperty(globalThis, CURRENT, { value: () => this.get() })
  }

  get(): RunningTask | undefined {
    return this.#storage === null ? this.#only : this.#storage.getStore()
  }

  run<T>(task: RunningTask, work: () => T): T {
    if (this.#storage !== null) return this.#storage.run(task, work)
    this.#only = task
    return work()
  }

  end(): void {
    this.#only = undefined
  }
}
