// Decides which worker gets which tasks, and what becomes of the tasks of a lost worker. It knows no socket and no timer.
//
// Nothing is speculative: a task is sent again only if its worker has returned it, or its connection has ended.
// A task that was lost with a worker is a suspect, because it may have crashed that worker. Suspects go first, and
// travel ever more alone, until they succeed or are proven guilty.

import type { TaskPeer } from '../common/errors.ts'
import { Crew } from './crew.ts'
import { Batch, Link, type Send } from './link.ts'
import { createLossError, createTaskError, type Task } from './task.ts'
import { TaskList } from './task-list.ts'
import { chooseBatchSize, SendWindow } from './window.ts'
import { FormatError, MAX_BATCH_BYTES, type Order, PROTOCOL_VERSION, type Reply } from './wire.ts'

/** A task fails once this many workers were lost with it, and this many of them had no other task. */
const MAX_LOSSES = 3
const MAX_SOLE_LOSSES = 2
/** After this many losses, a task has its worker to itself. */
const LOSSES_FOR_ISOLATION = 2
/** A worker that has been connected for less time may well die for reasons of its own, such as a faulty start. */
const YOUNG_WORKER_MS = 1000
/** The suspects that share a batch to a distant worker. A full batch then needs 32 round trips instead of 1,024. */
const DISTANT_SUSPECTS = 32

/** A reply, with its sender and its size. */
export interface Arrival {
  readonly reply: Reply<unknown>
  readonly peer: TaskPeer
  readonly bytes: number
}

type Greeting = Pick<Order<never>, 'version' | 'bytes'>

export class Scheduler {
  readonly crew = new Crew()
  readonly window = new SendWindow()
  readonly #waiting = new TaskList()
  readonly #suspects = new TaskList()
  /** The tasks whose calls have no room for their results. */
  readonly #held = new TaskList()
  #openCount = 0
  /** The number of workers that were lost with open tasks. */
  #losses = 0
  /** The prefix is random, so that a reply to an earlier dispatcher matches no batch. */
  readonly #idPrefix = crypto.randomUUID().slice(-12)
  #batchCount = 0
  readonly #now: () => number

  /** @param now - Returns a monotonic time in milliseconds. */
  constructor(now: () => number) {
    this.#now = now
  }

  /** Whether a task runs, or waits for a worker. */
  get isBusy(): boolean {
    return this.#openCount > this.#held.size
  }

  /** The number of open tasks that workers have. */
  get sentCount(): number {
    return this.#openCount - this.#waiting.size - this.#suspects.size - this.#held.size
  }

  listOpenTasks(): Task[] {
    const batches = [...this.crew].flatMap((link) => [...link.batches.values()])
    const sent = batches.flatMap(({ tasks }) => tasks).filter((task) => task.isOpen)
    return sent.concat(this.#suspects.toArray(), this.#waiting.toArray(), this.#held.toArray())
  }

  add(task: Task): void {
    this.#openCount++
    this.#waiting.push(task)
  }

  /** Fails a task, and tells its worker if it has one. */
  cancel(task: Task, reason: unknown): void {
    if (!task.isOpen) return
    const { place } = task
    this.#settle(task, 'rejected', reason)
    place?.withdraw(task)
  }

  /** Lets the tasks that their calls have held wait for a worker again. */
  release(): void {
    const tasks = this.#held.toArray()
    for (const task of tasks) this.#held.withdraw(task)
    this.#takeBack(tasks)
  }

  /** Greets a new connection. Only a peer that answers the greeting gets tasks. Its replies end at `bytes`. */
  connect(send: Send, bytes?: number): Link {
    const link = new Link(send, this.#now())
    this.#sendBatch(link, [], { version: PROTOCOL_VERSION, bytes })
    return link
  }

  /** Forgets a connection, and repeats its tasks. */
  disconnect(link: Link): void {
    const tasks = this.#takeTasks(link)
    const lost = tasks.filter((task) => task.isOpen)
    this.crew.remove(link)
    if (lost.length > 0) this.#losses++

    for (const task of lost) {
      task.losses++
      if (tasks.length === 1) task.soleLosses++
      if (task.losses >= MAX_LOSSES && task.soleLosses >= MAX_SOLE_LOSSES)
        this.#settle(task, 'rejected', createLossError(task))
    }
    this.#takeBack(lost)
  }

  /**
   * Handles a reply. An id counts only on the connection on which it was sent.
   *
   * @throws FormatError if the reply does not fit its batch. Nothing has changed then.
   */
  receive(link: Link, { reply, peer, bytes }: Arrival): void {
    const batch = reply.id === null ? undefined : link.batches.get(reply.id)
    // A reply that was meant for an earlier connection precedes the reply to the greeting
    if (!batch && !link.peer) return
    if (batch) checkFit(reply, batch)

    link.peer ??= peer
    link.slots = reply.slots ?? 1
    link.batchBytes = Math.min(reply.bytes ?? link.batchBytes, MAX_BATCH_BYTES)
    if (batch) this.#answer(batch, reply, bytes)
    if (reply.end) this.#dismiss(link)
    else this.crew.update(link)
  }

  /** A worker that leaves has not begun the batches that were on their way, so their tasks are not suspect. */
  #dismiss(link: Link): void {
    this.#takeBack(this.#takeTasks(link))
    this.crew.remove(link)
  }

  #takeTasks(link: Link): Task[] {
    for (const batch of link.batches.values()) this.window.delete(batch)
    return link.takeTasks()
  }

  #answer(batch: Batch, reply: Reply<unknown>, bytes: number): void {
    const { link, tasks } = batch
    const { running, time } = reply
    const done = this.#settleFirst(tasks, reply, bytes)
    const unstarted = tasks.slice(running ? done + 1 : done)
    batch.done += done
    this.window.delete(batch)
    link.survivedLosses = Math.max(link.survivedLosses, batch.losses)

    this.#takeBack(unstarted)
    if (unstarted.length > 0 && (running || link.pace.isOverrun(time ?? 0))) this.#returnToSingleTasks()
    if (running) {
      batch.tasks = tasks.slice(done, done + 1)
      batch.withdraw()
      return
    }

    link.batches.delete(batch.id)
    if (link.exclusive === batch) link.exclusive = null
    if (time === undefined) return
    const elapsedMs = this.#now() - batch.sentAt
    link.pace.measure({ elapsedMs, workMs: time, sent: batch.sent, done: batch.done })
  }

  /** Settles the tasks that a reply has answered, and returns their number. */
  #settleFirst(tasks: readonly Task[], { results, error }: Reply<unknown>, bytes: number): number {
    const done = results.length + (error ? 1 : 0)
    const share = Math.ceil(bytes / done)
    for (let index = 0; index < done; index++) {
      const task = tasks[index] as Task
      if (!task.isOpen) continue
      task.resultBytes = share
      if (error && index === results.length) this.#settle(task, 'rejected', createTaskError(task, error))
      else this.#settle(task, 'fulfilled', results[index])
    }
    return done
  }

  #settle(task: Task, status: 'fulfilled' | 'rejected', outcome: unknown): void {
    this.#openCount--
    task.place = null
    task.settle(status, outcome)
  }

  /** Puts the open ones among the tasks at the front of their lists. */
  #takeBack(tasks: readonly Task[]): void {
    for (const task of tasks.toReversed()) {
      if (!task.isOpen) continue
      task.peer = null
      if (task.losses > 0) this.#suspects.unshift(task)
      else this.#waiting.unshift(task)
    }
  }

  /** The tasks behind a long one are often long, too, and must not share a batch again. */
  #returnToSingleTasks(): void {
    for (const link of this.crew) {
      if (link.pace.batchSize === 1) continue
      link.pace.batchSize = 1
      this.crew.update(link)
    }
  }

  /** Fills the free slots, until the window is full. */
  dispatch(): void {
    while (!this.window.isFull) {
      const suspect = this.#findNext(this.#suspects)
      const link = suspect || this.#findNext(this.#waiting) ? this.crew.findFree() : undefined
      if (!link) return

      if (!suspect || this.#prefersOtherWork(link, suspect)) this.#sendWaiting(link)
      // Workers are often lost together. Without this empty batch, one outage could count three times
      else if (link.survivedLosses < this.#losses) link.exclusive = this.#sendBatch(link, [])
      else if (!needsIsolation(suspect)) this.#sendSuspects(link)
      else if (link.batches.size === 0) link.exclusive = this.#sendFrom(this.#suspects, link, 1)
      // No worker is idle. They get nothing more until one is
      else return
      this.crew.update(link)
    }
  }

  /** Suspects go first, so a series of short-lived workers would otherwise all be lost with the same task. */
  #prefersOtherWork(link: Link, suspect: Task): boolean {
    if (!needsIsolation(suspect) || this.#now() - link.connectedAt >= YOUNG_WORKER_MS) return false
    return this.#findNext(this.#waiting) !== null
  }

  #sendWaiting(link: Link): void {
    const size = chooseBatchSize(link.pace.batchSize, this.#waiting.size, this.crew.slots)
    this.#sendFrom(this.#waiting, link, size)
  }

  #sendSuspects(link: Link): void {
    this.#sendFrom(this.#suspects, link, link.pace.isDistant ? DISTANT_SUSPECTS : 1)
  }

  /** Sends the first task of a list, and as many more as can accompany it. */
  #sendFrom(list: TaskList, link: Link, most: number): Batch | null {
    const tasks: Task[] = []
    let bytes = 0
    while (tasks.length < most) {
      const task = this.#findNext(list)
      if (!task) break
      bytes += task.itemBytes
      if (tasks.length > 0 && (bytes > link.batchBytes || needsIsolation(task))) break
      list.withdraw(task)
      tasks.push(task)
    }
    return this.#sendBatch(link, tasks)
  }

  /** Returns the first task of a list that its call does not hold, and sets the earlier ones aside. */
  #findNext(list: TaskList): Task | null {
    for (let task = list.first; task; task = list.first) {
      if (!task.owner.holds(task)) return task
      list.withdraw(task)
      this.#held.push(task)
    }
    return null
  }

  /** Returns null if the connection has ended. */
  #sendBatch(link: Link, tasks: readonly Task[], greeting?: Greeting): Batch | null {
    const batch = new Batch(`${this.#idPrefix}.${this.#batchCount++}`, link, tasks)
    batch.sentAt = this.#now()
    batch.losses = this.#losses
    link.batches.set(batch.id, batch)
    for (const task of tasks) {
      task.place = batch
      task.peer = link.peer
    }

    const payloads = tasks.map((task) => task.payload)
    if (link.send({ id: batch.id, ...greeting, budget: link.pace.budgetMs, tasks: payloads })) {
      this.window.add(batch)
      return batch
    }

    // The worker's earlier replies may still be unread, so only `disconnect` repeats its other batches
    link.batches.delete(batch.id)
    link.slots = 0
    this.#takeBack(tasks)
    return null
  }
}

function needsIsolation(task: Task): boolean {
  return task.losses >= LOSSES_FOR_ISOLATION
}

function checkFit({ results, error, running }: Reply<unknown>, { tasks }: Batch): void {
  const answered = results.length + (error ? 1 : 0) + (running ? 1 : 0)
  if (answered > tasks.length)
    throw new FormatError(`answers ${answered} tasks, although its batch has ${tasks.length}`)
}
