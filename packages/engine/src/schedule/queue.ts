// Tasks that wait for an engine, the first one first.

import { onAbort } from '../common/on-abort.ts'
import type { EngineQueue, Job, Work } from './engine-queue.ts'
import type { Home } from './job.ts'
import { canRun, noEngine } from './languages.ts'
import type { Pool } from './pool.ts'
import { abortReason } from './stop-reasons.ts'
import type { Task } from './task.ts'

export class TaskQueue implements Work {
  readonly ahead: number
  readonly #pool: Pool
  /** Those before the next one were taken. */
  #waiting: (Task | undefined)[] = []
  #next = 0
  #isReturning = false
  /** Whether it has had a request of a stream. Other queues are not searched for one. */
  #hasRequests = false

  /**
   * @param pool the engines that take its tasks
   * @param ahead milliseconds of work that they get in advance
   */
  constructor(pool: Pool, ahead: number) {
    this.#pool = pool
    this.ahead = ahead
  }

  get length(): number {
    return this.#waiting.length - this.#next
  }

  /** @returns what the task gives, or an error */
  run(task: Task): Promise<unknown> {
    const { signal } = task.options
    if (signal?.aborted) {
      task.fail(abortReason(signal))
      return task.result
    }
    if (!this.#canRun(task)) {
      task.fail(noEngine(task.uses, this.#pool.engineQueues))
      return task.result
    }
    task.queue = this
    if (task.home !== null) this.#hasRequests = true
    if (signal) this.#heed(signal, task)
    this.#waiting.push(task)
    // Engines know of a queue only while it has tasks: there may be many, one for each selection of engines
    if (this.length === 1) this.#pool.begin(this)
    else this.#pool.offer()
    return task.result
  }

  next(engineQueue: EngineQueue): Job | null {
    // Nearly always the first one
    for (let index = this.#next; index < this.#waiting.length; index++) {
      const task = this.#waiting[index]
      if (task === undefined || !canRun(task.uses, engineQueue)) continue
      this.#remove(index)
      task.engineQueue = engineQueue
      return task
    }
    return null
  }

  nextRequest(engineQueue: EngineQueue, isWanted: (home: Home) => boolean): Job | null {
    if (!this.#hasRequests) return null
    const index = this.#waiting.findIndex((task) => task?.home && isWanted(task.home))
    const task = this.#waiting[index]
    if (task === undefined) return null
    this.#remove(index)
    task.engineQueue = engineQueue
    return task
  }

  left(): void {
    for (const task of this.#waiting.slice(this.#next)) {
      if (task === undefined || this.#canRun(task)) continue
      this.#remove(this.#waiting.indexOf(task, this.#next))
      task.fail(noEngine(task.uses, this.#pool.engineQueues))
    }
  }

  #canRun({ uses }: Task): boolean {
    for (const engineQueue of this.#pool.engineQueues) if (canRun(uses, engineQueue)) return true
    return false
  }

  /** A task whose engine has died can begin elsewhere. */
  takeBack(task: Task): void {
    task.engineQueue = null
    this.#waiting.splice(this.#next, 0, task)
    if (this.#isReturning) return
    this.#isReturning = true
    // An engine that has died gives back all of its tasks first
    queueMicrotask(() => {
      this.#isReturning = false
      this.left()
      if (this.length > 0) this.#pool.begin(this)
    })
  }

  #remove(index: number): void {
    if (index === this.#next) {
      // Its arrays may be large
      this.#waiting[index] = undefined
      this.#next++
    } else this.#waiting.splice(index, 1)
    if (this.length === 0) this.#pool.end(this)
    if (this.#next < 1024 && this.#next < this.#waiting.length) return
    this.#waiting = this.#waiting.slice(this.#next)
    this.#next = 0
  }

  #heed(signal: AbortSignal, task: Task): void {
    const forget = onAbort(signal, () => this.#abort(task, abortReason(signal)))
    task.result.then(forget, forget)
  }

  #abort(task: Task, reason: unknown): void {
    const index = this.#waiting.indexOf(task, this.#next)
    if (index !== -1) {
      this.#remove(index)
      task.fail(reason)
      return
    }
    task.engineQueue?.stop(task, reason)
  }
}
