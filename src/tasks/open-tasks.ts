// Each open task is in exactly one place: in a queue of its lane, among the suspects, or in a worker's batch. This
// file moves it between them, and counts it.

import type { Clock } from './clock.ts'
import { Lanes } from './lanes.ts'
import { Batch, type Link } from './link.ts'
import type { Task } from './task.ts'
import { RankedList } from './task-list.ts'

/** The pause before a retry doubles, within these bounds. */
const FIRST_PAUSE_MS = 250
const MAX_PAUSE_MS = 30_000

export class OpenTasks {
  readonly lanes: Lanes
  /** The tasks that were lost with a worker, and wait for another. */
  readonly suspects = new RankedList()
  count = 0
  /** The number of open tasks that workers have. */
  sentCount = 0
  /** The number of workers that were lost with open tasks. */
  lossCount = 0
  #nextRank = 0
  readonly #clock: Clock

  constructor(clock: Clock) {
    this.#clock = clock
    this.lanes = new Lanes(clock)
  }

  /** Whether a task runs, pauses, or waits for a worker. */
  get isBusy(): boolean {
    return this.count > 0 && (this.sentCount + this.suspects.size > 0 || this.lanes.isBusy)
  }

  add(task: Task): void {
    this.count++
    task.rank = this.#nextRank++
    this.lanes.add(task, task.owner.lane.waiting)
  }

  /** Notes that a worker has the tasks of a batch. */
  markSent(batch: Batch): void {
    const { link, tasks } = batch
    link.running += tasks.length
    this.sentCount += tasks.length
    for (const task of tasks) {
      task.place = batch
      task.peer = link.peer
    }
  }

  /** Lets a task that a worker has not finished wait again. */
  takeBack(task: Task): void {
    const { lane } = task.owner
    this.#detach(task)
    task.peer = null
    if (task.losses > 0) this.suspects.add(task)
    else this.lanes.add(task, task.failedAt ? lane.retries : lane.waiting)
  }

  /** Ends a failed attempt. If the task has a retry left, it pauses. */
  fail(task: Task, link: Link, error: Error): void {
    link.failed++
    task.failedAt ??= []
    const failures = task.failedAt.push(link)
    if (failures > task.owner.rules.retries) {
      this.settle(task, 'rejected', error)
      return
    }

    task.outcome = error
    // The attempt has ended without a crash, so the task is no longer suspect
    task.losses = 0
    task.soleLosses = 0
    this.#pause(task, Math.min(FIRST_PAUSE_MS * 2 ** (failures - 1), MAX_PAUSE_MS))
  }

  #pause(task: Task, milliseconds: number): void {
    const { pausing, retries } = task.owner.lane
    this.#detach(task)
    task.peer = null
    this.lanes.add(task, pausing)
    task.stopTimer = this.#clock.startTimer(milliseconds, () => {
      pausing.withdraw(task)
      retries.add(task)
    })
    task.owner.onPause?.()
  }

  /** Fails a task wherever it is, and tells its worker if it has one. */
  cancel(task: Task, reason: unknown): void {
    if (!task.isOpen) return
    const { place } = task
    this.settle(task, 'rejected', reason)
    place?.withdraw(task)
    this.lanes.dropIfEmpty(task.owner.lane)
  }

  /** Gives its outcome to a task that is in a batch. */
  settle(task: Task, status: 'fulfilled' | 'rejected', outcome: unknown): void {
    this.count--
    this.#detach(task)
    task.settle(status, outcome)
  }

  #detach(task: Task): void {
    if (task.place instanceof Batch) {
      task.place.link.running--
      this.sentCount--
    }
    task.place = null
    task.stopTimer?.()
    task.stopTimer = null
  }
}
