// The scheduler on its own, with a clock that the tests set.

import assert from 'node:assert/strict'
import type { Link } from '../../src/tasks/link.ts'
import { Scheduler } from '../../src/tasks/scheduler.ts'
import { Task, type TaskOwner } from '../../src/tasks/task.ts'
import { encode, type Payload } from '../../src/tasks/values.ts'
import { FormatError, type Order, type Reply } from '../../src/tasks/wire.ts'
import { Random, SEED } from '../helpers/random.ts'

let time = 0
let scheduler: Scheduler
let isHeld: (task: Task) => boolean
let settled: Task[]

const owner: TaskOwner = {
  hasTimeout: false,
  holds: (task) => isHeld(task),
  onSettled: (task) => settled.push(task),
}
const itemsOf = (order?: Order<Payload>): unknown[] =>
  order?.tasks.map(({ text }) => JSON.parse(text) as unknown) ?? []
const codeOf = ({ outcome }: Task): unknown => (outcome as { code?: string }).code

/** Adds tasks whose items are their indexes. */
function add(count: number, toItem = (index: number): unknown => index): Task[] {
  const tasks = Array.from(
    { length: count },
    (_, index) => new Task(owner, index, encode(toItem(index), 'task')),
  )
  for (const task of tasks) scheduler.add(task)
  scheduler.dispatch()
  return tasks
}

/** The other end of a link. */
class Worker {
  /** The batches that it has not answered. */
  readonly batches: Order<Payload>[] = []
  readonly cancelled: string[] = []
  isReachable = true
  readonly link: Link = scheduler.connect((order) => {
    if (order.cancel) this.cancelled.push(order.cancel)
    else if (this.isReachable) this.batches.push(order)
    return this.isReachable
  })
  slots: number

  constructor(slots = 1) {
    this.slots = slots
  }

  static join(slots = 1): Worker {
    const worker = new Worker(slots)
    worker.finish()
    return worker
  }

  get items(): unknown[][] {
    return this.batches.map(itemsOf)
  }

  send(fields: Partial<Reply<unknown>>): void {
    const reply = { id: null, results: [], slots: this.slots, ...fields }
    scheduler.receive(this.link, { reply, peer: { address: 'here', userId: null }, bytes: 10 })
    scheduler.dispatch()
  }

  /** Answers its oldest batch, by default with the items as results. Returns the size of that batch. */
  finish(fields: Partial<Reply<unknown>> = {}): number {
    const batch = (fields.running ? this.batches[0] : this.batches.shift()) ?? assert.fail('it has no batch')
    this.send({ id: batch.id, results: itemsOf(batch), time: 0, ...fields })
    return batch.tasks.length
  }

  /** Finishes batches that take `taskMs` for each task, and returns their sizes. */
  work(count: number, { taskMs = 0, roundTripMs = 0 } = {}): number[] {
    return Array.from({ length: count }, () => {
      const workMs = taskMs * (this.batches[0]?.tasks.length ?? 0)
      time += workMs + roundTripMs
      return this.finish({ time: workMs })
    })
  }

  die(): void {
    scheduler.disconnect(this.link)
    scheduler.dispatch()
  }
}

describe('the scheduler of tasks', () => {
  beforeEach(() => {
    scheduler = new Scheduler(() => time)
    isHeld = () => false
    settled = []
  })

  it('gives no task to a peer before it has answered the greeting', () => {
    const worker = new Worker()
    add(1)
    worker.send({ id: 'of an earlier dispatcher', results: [7], slots: 9 })
    assert.deepEqual([worker.items, worker.batches[0]?.version, scheduler.crew.size], [[[]], 1, 0])
    worker.finish()
    assert.deepEqual(worker.items, [[0]])
  })

  it('gives each slot one batch, and prefers idle workers', () => {
    const [wide, narrow] = [Worker.join(3), Worker.join()]
    add(10)
    assert.deepEqual([wide.items, narrow.items], [[[0], [2], [3]], [[1]]])
  })

  it('lets batches of tiny tasks double up to 1,024', () => {
    const worker = Worker.join()
    add(20_000)
    const sizes = worker.work(20)
    assert.ok(
      sizes.every((size, index) => size <= 2 * (sizes[index - 1] ?? 1)),
      String(sizes),
    )
    assert.equal(Math.max(...sizes), 1024)
  })

  for (const [taskMs, roundTripMs, size] of [
    [20, 0, 1],
    [3, 0, 3],
    [3, 20, 66],
    [30, 5000, 33],
  ] as const)
    it(`puts ${size} tasks of ${taskMs} ms into a batch if a round trip takes ${roundTripMs} ms`, () => {
      const worker = new Worker()
      add(9000)
      const last = worker.work(80, { taskMs, roundTripMs }).at(-1)
      assert.equal(last, size)
    })

  it('keeps to single tasks for a worker that reports no time', () => {
    const worker = Worker.join()
    add(100)
    for (let count = 0; count < 50; count++) assert.equal(worker.finish({ time: undefined }), 1)
  })

  it('ends a batch at 256 KiB, but sends a larger task', () => {
    const worker = Worker.join()
    add(200, (index) => Buffer.alloc(index === 0 ? 300_000 : 100_000))
    assert.equal(Math.max(...worker.work(20)), 2)
  })

  it('spreads the last tasks', () => {
    const worker = Worker.join()
    add(200)
    while (scheduler.isBusy) {
      const left = 200 - settled.length
      assert.ok(worker.finish() <= Math.ceil(left / 2))
    }
  })

  /** Returns idle workers whose batches have grown to 1,024. */
  function createFastWorkers(count: number): Worker[] {
    return Array.from({ length: count }, () => {
      const worker = Worker.join()
      worker.link.pace.batchSize = 1024
      return worker
    })
  }
  const sizesOf = (workers: Worker[]): number[] =>
    workers.flatMap(({ batches }) => batches.map(({ tasks }) => tasks.length))

  it('gives full batches to a few of 200 workers, and to further ones when the window is cleared', () => {
    const workers = createFastWorkers(200)
    add(40_000)
    assert.deepEqual(sizesOf(workers), Array(8).fill(1024))

    scheduler.window.clear()
    scheduler.dispatch()
    assert.deepEqual([sizesOf(workers), scheduler.sentCount], [Array(16).fill(1024), 16 * 1024])
  })

  // The tasks that follow tiny ones may be long
  for (const [size, count] of [
    [32, 32],
    [200, 200],
    [200, 1000],
  ] as const)
    it(`leaves none of ${size} fast workers idle with ${count} tasks`, () => {
      const workers = createFastWorkers(size)
      add(count)
      assert.equal(sizesOf(workers).length, size)
    })

  for (const [what, act] of Object.entries<(worker: Worker) => unknown>({
    answers: (worker) => worker.finish(),
    leaves: (worker) => worker.send({ end: true }),
    'returns the rest of its batch': (worker) => worker.finish({ results: [], running: true }),
    dies: (worker) => worker.die(),
  }))
    it(`makes room in the window when a worker ${what}`, () => {
      const workers = createFastWorkers(9)
      add(40_000)
      assert.deepEqual(sizesOf(workers.slice(8)), [])
      act(workers[0] as Worker)
      assert.equal(workers[8]?.batches.length, 1)
    })

  it('takes back the tasks behind a long one, and returns all workers to single tasks', () => {
    const [slow, other] = [Worker.join(), Worker.join()]
    add(5000)
    for (const worker of [slow, other]) worker.work(12)
    const [first, second] = slow.items[0] ?? []
    slow.finish({ results: [first], time: 1000 })
    assert.deepEqual([slow.items, other.link.pace.batchSize], [[[second]], 1])
  })

  it('waits for the second reply for a task that still runs', () => {
    const worker = Worker.join()
    const tasks = add(5000)
    worker.work(12)
    const [first = 0, second = 0, third] = worker.items[0] as number[]
    worker.finish({ results: ['first'], running: true })
    assert.deepEqual(Worker.join().items, [[third]])
    worker.finish({ results: ['second'] })
    assert.deepEqual([tasks[first]?.outcome, tasks[second]?.outcome], ['first', 'second'])
  })

  it('fails only the task that has thrown', () => {
    const worker = Worker.join()
    add(5000)
    worker.work(12)
    const [first, second, third] = worker.items[0] ?? []
    worker.finish({ results: [first], error: { message: 'no' } })
    const failed = settled.filter(({ status }) => status === 'rejected')
    assert.deepEqual(
      failed.map((task) => [task.index, codeOf(task)]),
      [[second, 'ERR_CZMQ_TASK']],
    )
    assert.equal(worker.items[0]?.[0], third)
  })

  it('does not let a worker settle the task of another, or more than it has', () => {
    const [honest, other] = [Worker.join(), Worker.join()]
    add(2)
    other.send({ id: honest.batches[0]?.id ?? '', results: ['forged'] })
    assert.throws(() => other.finish({ results: [1, 2] }), FormatError)
    assert.deepEqual(settled, [])
  })

  it('fails a task after three losses, the last two of them alone', () => {
    const first = Worker.join(2)
    const [poison, innocent] = add(2) as [Task, Task]
    first.die()
    const second = Worker.join(2)
    assert.deepEqual(second.items, [[0], [1]])
    second.die()
    for (let count = 0; count < 2; count++) {
      const worker = Worker.join(2)
      assert.deepEqual([worker.items, poison.isOpen], [[[0]], true])
      worker.die()
    }
    Worker.join(2).finish()
    assert.deepEqual([codeOf(poison), innocent.outcome], ['ERR_CZMQ_WORKER_LOST', 1])
  })

  it('gives a task that was lost twice to a new worker only after other work', () => {
    add(10)
    for (let count = 0; count < 2; count++) Worker.join().die()
    const worker = Worker.join()
    assert.deepEqual(worker.items, [[1]])
    worker.work(1, { taskMs: 1000 })
    assert.deepEqual(worker.items, [[0]])
  })

  it('does not blame a task for workers that are lost together', () => {
    const workers = [Worker.join(), Worker.join(), Worker.join(), Worker.join()]
    const [task] = add(1)
    for (const worker of workers) worker.die()
    assert.deepEqual([task?.losses, Worker.join().items], [1, [[0]]])
  })

  for (const [roundTripMs, size] of [
    [1, 1],
    [50, 32],
  ] as const)
    it(`repeats a lost batch in batches of ${size} if a round trip takes ${roundTripMs} ms`, () => {
      const [lost, spare] = [new Worker(), new Worker()]
      add(60_000)
      for (const worker of [lost, spare]) worker.work(20, { roundTripMs })
      lost.die()
      assert.deepEqual(spare.work(4, { roundTripMs }).slice(1), [0, size, size])
    })

  it('counts no loss for a worker that leaves, or that a batch cannot reach', () => {
    const [leaving, gone] = [Worker.join(), Worker.join()]
    gone.isReachable = false
    const tasks = add(2)
    leaving.send({ end: true })
    for (const worker of [leaving, gone]) worker.die()
    assert.deepEqual(
      [tasks.map(({ losses }) => losses), Worker.join(2).items],
      [
        [0, 0],
        [[0], [1]],
      ],
    )
  })

  it('drops a cancelled task that waits, and aborts a batch with its last task', () => {
    const worker = Worker.join()
    const tasks = add(100)
    worker.work(8)
    const [last, ...others] = (worker.items[0] as number[]).toReversed().map((index) => tasks[index] as Task)
    assert.ok(last && others.length > 0)
    for (const task of tasks) if (task !== last) scheduler.cancel(task, 'reason')
    assert.deepEqual(worker.cancelled, [])
    scheduler.cancel(last, 'reason')
    assert.deepEqual(worker.cancelled, [worker.batches[0]?.id])
    worker.finish()
    assert.deepEqual(
      [worker.items, last.outcome, settled.length, scheduler.isBusy],
      [[], 'reason', 100, false],
    )
  })

  it('sets aside the tasks that their call holds', () => {
    const worker = Worker.join(3)
    isHeld = ({ index }) => index !== 1
    add(3)
    worker.finish()
    assert.deepEqual([worker.items, scheduler.isBusy], [[], false])
    isHeld = () => false
    scheduler.release()
    scheduler.dispatch()
    assert.deepEqual(worker.items, [[0], [2]])
  })

  it('settles each task once, and never has it at two workers, whatever happens', () => {
    const random = new Random(SEED)
    const tasks: Task[] = []
    const workers = new Set<Worker>()
    const remove = (worker: Worker) => workers.delete(worker) && worker.die()
    for (let step = 0; step < 5000; step++) {
      const worker = [...workers][random.below(workers.size + 1)]
      const count = tasks.length
      if (random.chance(10)) tasks.push(...add(random.below(40), (index) => count + index))
      if (random.chance(10) && count > 0)
        scheduler.cancel(tasks[random.below(count)] as Task, { code: 'cancelled' })
      if (!worker) workers.add(new Worker(random.pick(1, 1, 4)))
      else if (random.chance(15)) remove(worker)
      else if (worker.batches.length > 0)
        worker.finish({
          results: worker.items[0]?.slice(0, random.pick(1, 99)) ?? [],
          time: random.pick(0, 0, 0, 99),
        })

      const given = [...workers].flatMap(({ items }) => items.flat())
      assert.equal(new Set(given).size, given.length)
      assert.ok([...workers].every(({ batches, slots }) => batches.length <= slots))
    }

    for (const worker of workers) remove(worker)
    const last = Worker.join()
    while (scheduler.isBusy) last.finish()
    assert.deepEqual(
      [settled.length, new Set(settled).size, scheduler.crew.slots],
      [tasks.length, tasks.length, 1],
    )
    for (const [number, task] of tasks.entries())
      if (task.status === 'fulfilled') assert.equal(task.outcome, number)
      else assert.ok(codeOf(task) === 'cancelled' || (task.losses >= 3 && task.soleLosses >= 2))
  })
})
