// Sends batches, and counts them for the window, their lane and their process until they end.

import type { Clock } from './clock.ts'
import type { Crew } from './crew.ts'
import { Batch, type Link } from './link.ts'
import type { OpenTasks } from './open-tasks.ts'
import { needsIsolation, type Task, type TaskQueue } from './task.ts'
import { createTimeLimitError } from './task-errors.ts'
import { SendWindow } from './window.ts'
import type { Order } from './wire.ts'

type Greeting = Pick<Order<never>, 'version' | 'bytes'>

export class Batches {
  readonly window = new SendWindow()
  readonly #tasks: OpenTasks
  readonly #crew: Crew
  readonly #clock: Clock
  /** The prefix is random, so that a reply to an earlier dispatcher matches no batch. */
  readonly #idPrefix = crypto.randomUUID().slice(-12)
  #count = 0

  constructor(tasks: OpenTasks, crew: Crew, clock: Clock) {
    this.#tasks = tasks
    this.#crew = crew
    this.#clock = clock
  }

  /** Sends the first task of a queue, and as many more as can accompany it. Returns null if the connection has ended. */
  sendFrom(queue: TaskQueue, link: Link, most: number): Batch | null {
    const tasks: Task[] = []
    let bytes = 0
    for (let task = queue.first; task && tasks.length < most; task = queue.first) {
      const isAlone = task.owner.rules.travelsAlone || needsIsolation(task)
      bytes += task.itemBytes
      if (tasks.length > 0 && (isAlone || bytes > link.batchBytes || task.owner.holds(task))) break
      queue.withdraw(task)
      tasks.push(task)
      if (isAlone) break
    }
    return this.#send(link, tasks)
  }

  /** Sends a batch without tasks, whose reply shows that the worker is alive. */
  sendEmpty(link: Link, greeting?: Greeting): Batch | null {
    return this.#send(link, [], greeting)
  }

  #send(link: Link, tasks: readonly Task[], greeting?: Greeting): Batch | null {
    const batch = new Batch(`${this.#idPrefix}.${this.#count++}`, link, tasks)
    batch.sentAt = this.#clock.now()
    batch.lossCount = this.#tasks.lossCount

    const payloads = tasks.map((task) => task.payload)
    const isSent = link.send({ id: batch.id, ...greeting, budget: link.pace.budgetMs, tasks: payloads })
    if (isSent) this.#open(batch)
    else {
      // The worker's earlier replies may still be unread, so only the report of its loss repeats its other batches
      link.slots = 0
      for (const task of tasks) this.#tasks.takeBack(task)
    }

    if (link.peer) this.#crew.update(link)
    return isSent ? batch : null
  }

  #open(batch: Batch): void {
    const { link, tasks, lane } = batch
    link.batches.set(batch.id, batch)
    if (!lane) return

    const { process } = link
    this.#tasks.markSent(batch)
    this.window.add(batch)
    lane.batchCount++
    process.batchCount++
    process.soleBatch = process.batchCount === 1 && tasks.length === 1 ? batch : null

    // A task with a time limit travels alone
    const task = tasks[0] as Task
    const { timeLimit } = task.owner.rules
    if (timeLimit >= 0) task.stopTimer = this.#clock.startTimer(timeLimit, () => this.#giveUp(task, batch))
  }

  /** Fails an attempt at its time limit. Its worker may be blocked, so it has no slots until its next reply. */
  #giveUp(task: Task, batch: Batch): void {
    const { link } = batch
    this.#tasks.fail(task, link, createTimeLimitError(task))
    batch.withdraw()
    this.#discount(batch)
    link.slots = 0
    this.sendEmpty(link)
  }

  /** Frees the slot of a batch that has had its last reply, or whose worker has left. */
  close(batch: Batch): void {
    batch.link.batches.delete(batch.id)
    // The discarded tables of a Map keep the batch until a full garbage collection, and would keep its tasks, too
    batch.tasks = []
    this.#discount(batch)
  }

  #discount(batch: Batch): void {
    const { lane, link } = batch
    if (!lane) return
    batch.lane = null
    this.window.delete(batch)

    const now = this.#clock.now()
    lane.batchCount--
    lane.restsUntil = now + (now - batch.sentAt)

    const { process } = link
    process.batchCount--
    if (process.soleBatch !== batch) return
    process.soleBatch = null
    if (process.isReserved) this.#crew.release(process)
  }
}
