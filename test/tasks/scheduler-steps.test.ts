// Each seed drives the scheduler with several lanes, retries, time limits, late replies, and processes that crash with
// all their workers. It checks the counters of `status`, the number of attempts, the order of each lane, and that a
// last good worker finishes everything.

import assert from 'node:assert/strict'
import { createStatus } from '../../src/tasks/status.ts'
import type { Task, TaskOwner } from '../../src/tasks/task.ts'
import { Random, SEED } from '../helpers/random.ts'
import { chooseRounds } from '../helpers/rounds.ts'
import { codeOf, Farm, itemsOf, Worker } from './simulated-farm.ts'

const STEPS = 1000
const MAX_WORKERS = 8

class Script {
  readonly #farm = new Farm()
  readonly #random: Random
  readonly #owners: TaskOwner[]
  /** The item of each task is its position in this array. */
  readonly #tasks: Task[] = []
  readonly #workers = new Set<Worker>()
  /** How often a worker has thrown for each task. */
  readonly #throws = new Map<unknown, number>()

  constructor(random: Random) {
    this.#random = random
    this.#owners = Array.from({ length: 4 }, () =>
      this.#farm.createOwner({ retries: random.pick(0, 1, 3), ...(random.chance(30) && { timeLimit: 300 }) }),
    )
  }

  #choose<Value>(values: Iterable<Value>): Value | undefined {
    const all = [...values]
    return all[this.#random.below(all.length || 1)]
  }

  step(): void {
    const random = this.#random
    const worker = this.#choose(this.#workers)
    if (random.chance(4)) this.#submit()
    else if (random.chance(3)) this.#cancel()
    else if (random.chance(5)) this.#connect()
    else if (random.chance(9)) this.#farm.advance(random.pick(1, 20, 200, 1200))
    else if (!worker) return
    else if (random.chance(2)) this.#crash(worker)
    else if (!worker.isReachable) this.#drop(worker)
    else if (worker.batches.length > 0) this.#reply(worker)
  }

  #submit(): void {
    const items = Array.from(
      { length: this.#random.pick(1, 5, 40) },
      (_, index) => this.#tasks.length + index,
    )
    this.#tasks.push(...this.#farm.submit(this.#choose(this.#owners) as TaskOwner, items))
  }

  #cancel(): void {
    const task = this.#choose(this.#tasks.slice(-80))
    if (task) this.#farm.scheduler.tasks.cancel(task, { code: 'cancelled' })
  }

  #connect(): void {
    if (this.#workers.size === MAX_WORKERS) return
    const random = this.#random
    this.#workers.add(new Worker(this.#farm, random.pick(1, 1, 4), random.pick('a', 'a', 'b', undefined)))
  }

  /** The dispatcher learns of the loss of each worker only later. */
  #crash(worker: Worker): void {
    for (const each of this.#workers)
      if (each === worker || (each.process !== undefined && each.process === worker.process))
        each.isReachable = false
  }

  #drop(worker: Worker): void {
    this.#workers.delete(worker)
    worker.die()
  }

  #reply(worker: Worker): void {
    const random = this.#random
    const { batches } = worker
    batches.unshift(...batches.splice(random.below(batches.length), 1))
    const items = itemsOf(batches[0])

    if (worker.link.peer && random.chance(1)) {
      worker.finish({ end: true })
      this.#drop(worker)
    } else if (items.length > 0 && random.chance(20)) {
      const count = random.below(items.length)
      this.#throws.set(items[count], (this.#throws.get(items[count]) ?? 0) + 1)
      worker.finish({ results: items.slice(0, count), error: { message: 'no' } })
    } else worker.finish({ results: items.slice(0, random.pick(1, 99, 99)) })
  }

  check(): void {
    const { scheduler, settled } = this.#farm
    const open = scheduler.listOpenTasks()
    const { waiting, running, workers } = createStatus(scheduler)
    const count = this.#tasks.length - settled.length
    assert.deepEqual([open.length, new Set(open).size, waiting + running], [count, count, count])
    assert.equal(scheduler.tasks.isBusy, count > 0)

    const counts = Array.from(scheduler.crew, (link) => link.listOpenTasks().length)
    assert.deepEqual(
      [running, ...workers.map((worker) => worker.running)],
      [counts.reduce((sum, each) => sum + each, 0), ...counts],
    )

    for (const { items, slots } of this.#workers) {
      assert.ok(items.filter(({ length }) => length > 0).length <= slots)
      const batched = items.filter(({ length }) => length > 1).flat()
      assert.ok(batched.every((item) => !this.#tasks[Number(item)]?.owner.rules.travelsAlone))
    }

    for (const { lane } of this.#owners) {
      const ranks = lane.waiting.toArray().map(({ rank }) => rank)
      assert.ok(ranks.every((rank, index) => rank > (ranks[index - 1] ?? -1)))
    }
  }

  /** The workers stay, but all except a new one hang at each task that has a time limit. */
  finish(): void {
    const farm = this.#farm
    const last = farm.join(2, 'last')
    this.#workers.add(last)
    const hangs = (item: unknown): boolean => Number(this.#tasks[Number(item)]?.owner.rules.timeLimit) > 0

    for (let round = 0; farm.scheduler.tasks.isBusy; round++) {
      assert.ok(round < 20_000, 'it hangs')
      for (const worker of this.#workers) {
        const index = worker.items.findIndex((items) => worker === last || !items.some(hangs))
        if (!worker.isReachable) this.#drop(worker)
        else if (index >= 0) {
          worker.batches.unshift(...worker.batches.splice(index, 1))
          worker.finish()
        }
      }
      farm.advance(20)
    }
    for (const worker of this.#workers) this.#drop(worker)
  }

  checkOutcomes(): void {
    const { settled, scheduler, clock } = this.#farm
    clock.advance(1000)
    assert.deepEqual([settled.length, new Set(settled).size], [this.#tasks.length, this.#tasks.length])
    assert.deepEqual([clock.timers.size, scheduler.crew.slots], [0, 0])
    assert.ok(this.#owners.every(({ lane }) => lane.batchCount === 0))

    for (const [item, task] of this.#tasks.entries()) {
      const { retries, timeLimit } = task.owner.rules
      const throws = this.#throws.get(item) ?? 0
      if (task.status === 'fulfilled')
        assert.ok(task.outcome === item && (timeLimit > 0 || throws <= retries))
      else if (codeOf(task) === 'ERR_CZMQ_WORKER_LOST') assert.ok(task.losses >= 3 && task.soleLosses >= 2)
      else if (codeOf(task) === 'cancelled') continue
      else if (timeLimit < 0) assert.equal(throws, retries + 1)
      else if (retries > 0) assert.match(String(task.outcome), new RegExp(`attempt ${retries + 1} of`))
    }
  }
}

describe('the scheduler of tasks, with random steps', () => {
  for (let seed = SEED; seed < SEED + chooseRounds(4, 40); seed++)
    it(`settles each task once, after the right number of attempts, with the seed ${seed}`, () => {
      const script = new Script(new Random(seed))
      for (let step = 0; step < STEPS; step++) {
        script.step()
        script.check()
      }
      script.finish()
      script.checkOutcomes()
    })
})
