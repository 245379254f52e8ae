import type { TaskPeer } from '../common/errors.ts'
import { Pace } from './pace.ts'
import type { Task, TaskPlace } from './task.ts'
import type { Payload } from './values.ts'
import { MAX_BATCH_BYTES, type Order } from './wire.ts'

/** Sends an order over one connection. Returns false if that has ended. */
export type Send = (order: Order<Payload>) => boolean

/** One connection, as the scheduler sees it. A worker that reconnects gets a new link. */
export class Link {
  readonly send: Send
  readonly connectedAt: number
  readonly pace = new Pace()
  /** The batches that the worker has not finished, by id. */
  readonly batches = new Map<string, Batch>()
  /** Null until the peer has answered the greeting. Only then does it count as a worker. */
  peer: TaskPeer | null = null
  /** The number of batches that the worker takes at once. */
  slots = 0
  /** The size at which its batches end. */
  batchBytes: number = MAX_BATCH_BYTES
  /** A batch that must be answered before the worker gets another one. */
  exclusive: Batch | null = null
  /** The number of losses after which the worker is known to have been alive. */
  survivedLosses = -1

  constructor(send: Send, connectedAt: number) {
    this.send = send
    this.connectedAt = connectedAt
  }

  get hasFreeSlot(): boolean {
    return this.exclusive === null && this.batches.size < this.slots
  }

  /** Forgets all batches, and returns their tasks, including the cancelled ones. */
  takeTasks(): Task[] {
    const tasks = [...this.batches.values()].flatMap((batch) => batch.tasks)
    this.batches.clear()
    this.exclusive = null
    return tasks
  }
}

/** Tasks that occupy one slot of a worker, which runs them one after the other. */
export class Batch implements TaskPlace {
  readonly id: string
  readonly link: Link
  /** The tasks that the worker has not answered yet. */
  tasks: readonly Task[]
  readonly sent: number
  done = 0
  /** The time, and the scheduler's number of losses, when the batch was sent. */
  sentAt = 0
  losses = 0

  constructor(id: string, link: Link, tasks: readonly Task[]) {
    this.id = id
    this.link = link
    this.tasks = tasks
    this.sent = tasks.length
  }

  /** A worker cannot skip single tasks, so the batch is cancelled with its last one. */
  withdraw(): void {
    // Calls cancel their tasks in order, so an open one is found soonest from the end
    if (!this.tasks.findLast((task) => task.isOpen)) this.link.send({ id: null, tasks: [], cancel: this.id })
  }
}
