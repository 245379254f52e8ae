import { Queue } from '../sockets/io/queue.ts'
import type { Scheduler } from './scheduler.ts'
import type { Task } from './task.ts'
import { WINDOW_TASKS } from './window.ts'
import { MAX_BATCH_BYTES } from './wire.ts'

/** Each slot has one batch, and two more wait for it. */
const BATCHES_PER_SLOT = 3
/** Limits the memory for very many slots, whose batches are then smaller. */
const MAX_BATCHED_TASKS = 100_000
/** Workers continue behind a slow task until the unread results have this size. */
const MAX_UNREAD_BYTES = 64 * 2 ** 20
/** The memory that a settled task needs beside its result. */
const TASK_BYTES = 256

/** The tasks of a `map` that its reader has not seen yet. It puts them in order, and limits their memory. */
export class Backlog {
  /** The tasks without an outcome, each at its `position`. A Set took a quarter of the dispatcher's time for tiny tasks. */
  readonly #open: Task[] = []
  readonly #isOrdered: boolean
  /** The tasks in the order in which they are read. In an unordered map, a task enters when it settles. */
  readonly #queue = new Queue<Task>()
  #openBytes = 0
  #unreadCount = 0
  #unreadBytes = 0

  constructor({ ordered }: { ordered: boolean }) {
    this.#isOrdered = ordered
  }

  get openCount(): number {
    return this.#open.length
  }

  /** Returns the tasks without an outcome, oldest first. */
  listOpen(): Task[] {
    return this.#open.toSorted((one, other) => Number(one.index) - Number(other.index))
  }

  /** Whether the next task can be read. */
  get hasOutcome(): boolean {
    return this.#queue.peek()?.isOpen === false
  }

  get isFull(): boolean {
    return this.#unreadBytes >= MAX_UNREAD_BYTES
  }

  /** Whether the reader is less than one round of batches behind. */
  isReaderNear(capacity: number): boolean {
    return this.#unreadCount < capacity
  }

  /** Whether the workers could use a further task. */
  hasRoom({ crew: { slots, capacity }, sentCount }: Scheduler): boolean {
    const batched = Math.min(sentCount + 2 * WINDOW_TASKS, MAX_BATCHED_TASKS)
    const most = Math.min(BATCHES_PER_SLOT * capacity, BATCHES_PER_SLOT * slots + batched)
    if (this.isFull || this.openCount > most) return false
    return this.openCount <= slots || this.#openBytes <= BATCHES_PER_SLOT * slots * MAX_BATCH_BYTES
  }

  /** Small tasks can have large results, so even a task that was taken may have to wait, unless it is read next. */
  holds(task: Task): boolean {
    return this.isFull && task !== this.#queue.peek()
  }

  add(task: Task): void {
    task.position = this.#open.push(task) - 1
    this.#openBytes += task.itemBytes
    if (this.#isOrdered) this.#queue.push(task)
    if (!task.isOpen) this.onSettled(task)
  }

  onSettled(task: Task): void {
    const last = this.#open.pop() as Task
    if (last !== task) {
      last.position = task.position
      this.#open[last.position] = last
    }

    this.#openBytes -= task.itemBytes
    this.#unreadCount++
    this.#unreadBytes += TASK_BYTES + task.resultBytes
    if (!this.#isOrdered) this.#queue.push(task)
  }

  /** Takes the next task. Call it only if {@link hasOutcome}. */
  take(): Task {
    const task = this.#queue.shift() as Task
    this.#unreadCount--
    this.#unreadBytes -= TASK_BYTES + task.resultBytes
    return task
  }

  /** Drops the unread results. */
  clear(): void {
    this.#queue.drain()
  }
}
