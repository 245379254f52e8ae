// The scheduler on its own, with simulated time and workers.

import assert from 'node:assert/strict'
import { createLane } from '../../src/tasks/lanes.ts'
import type { Link } from '../../src/tasks/link.ts'
import { Scheduler } from '../../src/tasks/scheduler.ts'
import { Task, type TaskOwner, type TaskRules } from '../../src/tasks/task.ts'
import { encode, type Payload } from '../../src/tasks/values.ts'
import type { Order, Reply } from '../../src/tasks/wire.ts'
import { SimulatedClock } from './simulated-clock.ts'

const DEFAULT_RULES: TaskRules = { timeout: -1, timeLimit: -1, retries: 0, priority: 0, travelsAlone: false }

export const itemsOf = (order?: Order<Payload>): unknown[] =>
  order?.tasks.map(({ text }) => JSON.parse(text) as unknown) ?? []
export const codeOf = ({ outcome }: Task): unknown => (outcome as { code?: string } | undefined)?.code

export class Farm {
  readonly clock = new SimulatedClock()
  readonly scheduler = new Scheduler(this.clock)
  readonly settled: Task[] = []
  isHeld = (_task: Task): boolean => false
  readonly #owner = this.createOwner()

  /** Creates a call with a lane of its own. */
  createOwner(rules: Partial<TaskRules> = {}, lane = createLane()): TaskOwner {
    return {
      lane,
      rules: { ...DEFAULT_RULES, travelsAlone: rules.timeLimit !== undefined, ...rules },
      holds: (task) => this.isHeld(task),
      onSettled: (task) => this.settled.push(task),
    }
  }

  /** Adds tasks whose items are their indexes. */
  add(count: number, toItem = (index: number): unknown => index): Task[] {
    return this.submit(
      this.#owner,
      Array.from({ length: count }, (_, index) => toItem(index)),
    )
  }

  submit(owner: TaskOwner, items: unknown[]): Task[] {
    const tasks = items.map((item, index) => new Task(owner, index, encode(item, 'task')))
    for (const task of tasks) this.scheduler.tasks.add(task)
    this.scheduler.dispatch()
    return tasks
  }

  /** Returns a worker that has answered the greeting. */
  join(slots = 1, process?: string): Worker {
    const worker = new Worker(this, slots, process)
    worker.finish()
    return worker
  }

  advance(milliseconds: number): void {
    this.clock.advance(milliseconds)
    this.scheduler.dispatch()
  }
}

/** The other end of a link. */
export class Worker {
  /** The batches that it has not answered. */
  readonly batches: Order<Payload>[] = []
  readonly cancelled: string[] = []
  readonly link: Link
  readonly slots: number
  readonly process: string | undefined
  isReachable = true
  readonly #farm: Farm

  constructor(farm: Farm, slots = 1, process?: string) {
    this.#farm = farm
    this.slots = slots
    this.process = process
    this.link = farm.scheduler.connect((order) => {
      if (order.cancel) this.cancelled.push(order.cancel)
      else if (this.isReachable) this.batches.push(order)
      return this.isReachable
    })
  }

  get items(): unknown[][] {
    return this.batches.map(itemsOf)
  }

  send(fields: Partial<Reply<unknown>>): void {
    const { scheduler } = this.#farm
    const reply = { id: null, results: [], slots: this.slots, process: this.process, ...fields }
    scheduler.receive(this.link, { reply, peer: { name: null, address: 'here', userId: null }, bytes: 10 })
    scheduler.dispatch()
  }

  /** Answers its oldest batch, by default with the items as results. Returns the size of that batch. */
  finish(fields: Partial<Reply<unknown>> = {}): number {
    const batch = (fields.running ? this.batches[0] : this.batches.shift()) ?? assert.fail('it has no batch')
    this.send({ id: batch.id, results: itemsOf(batch), time: 0, ...fields })
    return batch.tasks.length
  }

  /** Fails the first task of its oldest batch. */
  throw(): void {
    this.finish({ results: [], error: { message: 'no' } })
  }

  /** Finishes batches that take `taskMs` for each task, and returns their sizes. */
  work(count: number, { taskMs = 0, roundTripMs = 0 } = {}): number[] {
    return Array.from({ length: count }, () => {
      const workMs = taskMs * (this.batches[0]?.tasks.length ?? 0)
      this.#farm.clock.advance(workMs + roundTripMs)
      return this.finish({ time: workMs })
    })
  }

  die(): void {
    this.#farm.scheduler.disconnect(this.link)
    this.#farm.scheduler.dispatch()
  }
}
