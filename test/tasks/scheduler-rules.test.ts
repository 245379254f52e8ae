// How the scheduler shares workers, retries tasks, and treats those of lost workers.

import assert from 'node:assert/strict'
import { createLane } from '../../src/tasks/lanes.ts'
import { Task } from '../../src/tasks/task.ts'
import { PriorityList } from '../../src/tasks/task-list.ts'
import { Random, SEED } from '../helpers/random.ts'
import { codeOf, Farm, Worker } from './simulated-farm.ts'

const repeat = (item: string, count: number): string[] => Array<string>(count).fill(item)

describe('the rules of the scheduler', () => {
  let farm: Farm
  beforeEach(() => {
    farm = new Farm()
  })

  describe('lanes', () => {
    it('give a returned task its old place', () => {
      const workers = [farm.join(), farm.join(), farm.join()]
      farm.add(10)
      for (const worker of workers) worker.send({ end: true })
      assert.deepEqual(farm.join(4).items, [[0], [1], [2], [3]])
    })

    it('share the slots equally', () => {
      farm.submit(farm.createOwner(), repeat('a', 100))
      farm.submit(farm.createOwner(), repeat('b', 100))
      assert.deepEqual(farm.join(4).items.flat().sort(), ['a', 'a', 'b', 'b'])
    })

    it('let quick tasks have a worker for as long as a slow one has had it', () => {
      farm.submit(farm.createOwner({ travelsAlone: true }), repeat('slow', 100))
      farm.submit(farm.createOwner({ travelsAlone: true }), repeat('quick', 100))
      const worker = farm.join()
      worker.work(1, { taskMs: 200 })
      let count = 0
      for (; worker.items[0]?.[0] === 'quick'; count++) worker.work(1, { taskMs: 10 })
      assert.ok(count >= 18 && count <= 21, String(count))
    })

    it('order calls of run by priority, and then by age', () => {
      const random = new Random(SEED)
      const list = new PriorityList()
      const lane = createLane(list)
      const tasks = Array.from({ length: 2000 }, (_, index) => {
        const task = new Task(farm.createOwner({ priority: random.below(21) - 10 }, lane), index)
        farm.scheduler.tasks.add(task)
        return task
      })
      for (const task of tasks) if (random.chance(30)) farm.scheduler.tasks.cancel(task, 'reason')

      const sent: unknown[] = []
      for (let task = list.first; task; task = list.first) {
        sent.push(task.index)
        list.withdraw(task)
      }
      const open = tasks.filter(({ isOpen }) => isOpen)
      open.sort((one, other) => other.owner.rules.priority - one.owner.rules.priority)
      assert.deepEqual([sent, list.size], [open.map(({ index }) => index), 0])
    })
  })

  describe('retries', () => {
    it('pause for 250 ms, doubling up to 30 s', () => {
      const worker = farm.join()
      const [task] = farm.submit(farm.createOwner({ retries: 9 }), ['a']) as [Task]
      for (const pause of [250, 500, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000]) {
        worker.throw()
        farm.advance(pause - 1)
        assert.deepEqual([worker.items, farm.scheduler.tasks.isBusy], [[], true])
        farm.advance(1)
      }
      worker.throw()
      assert.match(String(task.outcome), /Task 0 failed in the worker at here \(attempt 10 of 10\): no$/)
    })

    it('wait for a busy worker rather than return to a broken one', () => {
      const [broken, good] = [farm.join(), farm.join()]
      farm.submit(farm.createOwner({ retries: 1 }), ['a', 'b'])
      broken.throw()
      farm.advance(60_000)
      assert.deepEqual(broken.items, [])
      good.finish()
      assert.deepEqual(good.items, [['a']])
    })

    it('are held like other tasks', () => {
      const worker = farm.join()
      farm.submit(farm.createOwner({ retries: 1 }), ['a'])
      worker.throw()
      farm.isHeld = () => true
      farm.advance(250)
      assert.deepEqual([worker.items, farm.scheduler.tasks.isBusy], [[], false])
    })

    it('are not used up by a lost worker', () => {
      const lost = farm.join()
      const [task] = farm.submit(farm.createOwner({ retries: 1 }), ['a'])
      lost.die()
      const worker = farm.join()
      worker.throw()
      farm.advance(250)
      worker.finish()
      assert.equal(task?.outcome, 'a')
    })
  })

  describe('a time limit', () => {
    it('counts from the sending, and takes the slots of the worker until it replies', () => {
      const [first, second] = farm.submit(farm.createOwner({ timeLimit: 100 }), ['a', 'b']) as [Task, Task]
      farm.advance(5000)
      const worker = farm.join()
      farm.advance(99)
      assert.ok(first.isOpen)
      farm.advance(1)
      assert.deepEqual(
        [codeOf(first), worker.cancelled.length, farm.scheduler.crew.slots],
        ['ETIMEDOUT', 1, 0],
      )

      for (const _ of ['the late result', 'the empty batch', 'the next task']) worker.finish()
      assert.deepEqual([codeOf(first), second.outcome], ['ETIMEDOUT', 'b'])
    })

    it('ignores the late result of an attempt while the next one runs', () => {
      const [slow, other] = [farm.join(), farm.join()]
      const [task] = farm.submit(farm.createOwner({ timeLimit: 100, retries: 1 }), ['a'])
      farm.advance(100)
      farm.advance(250)
      slow.finish({ results: ['late'] })
      other.finish()
      assert.equal(task?.outcome, 'a')
    })
  })

  describe('a lost task', () => {
    it('goes to the newest worker that is a second old', () => {
      const [lost, oldest] = [farm.join(), farm.join()]
      farm.advance(100)
      const newest = farm.join()
      farm.advance(1000)
      const young = farm.join()
      farm.add(1)
      lost.die()
      newest.finish()
      assert.deepEqual([oldest.items, newest.items, young.items], [[], [[0]], []])
    })

    it('is not blamed for any number of workers that die young', () => {
      const [task] = farm.add(1) as [Task]
      for (let count = 0; count < 20; count++) {
        const worker = farm.join()
        farm.advance(600)
        worker.die()
      }
      const last = farm.join()
      farm.advance(1000)
      last.work(2)
      assert.deepEqual([task.losses, task.outcome], [2, 0])
    })

    it('is not blamed for a worker that has frozen while it was idle', () => {
      const [task] = farm.add(1) as [Task]
      for (const _ of [1, 2]) farm.join().die()
      const frozen = farm.join()
      farm.advance(1000)
      frozen.die()
      assert.deepEqual([frozen.items, task.isOpen], [[[]], true])
    })

    it('runs beside the others in all slots of a distant worker', () => {
      const distant = new Worker(farm, 4)
      farm.submit(farm.createOwner(), repeat('earlier', 19))
      distant.work(20, { taskMs: 1000, roundTripMs: 50 })
      distant.send({ slots: 0 })
      const lost = farm.join(4)
      farm.add(4)
      lost.die()
      distant.send({})
      distant.work(1, { roundTripMs: 50 })
      assert.deepEqual([distant.link.pace.isDistant, distant.items], [true, [[0], [1], [2], [3]]])
    })

    it('waits only a second for a worker that does not answer its probe', () => {
      const lost = farm.join()
      farm.add(1)
      const frozen = farm.join()
      lost.die()
      const good = farm.join()
      assert.deepEqual([frozen.items, good.items], [[[]], []])
      farm.advance(1000)
      assert.deepEqual(good.items, [[0]])
    })

    it('counts as alone only if its process has no other task', () => {
      const tasks = farm.add(2)
      for (const _ of [1, 2]) {
        const threads = [farm.join(1, 'process'), farm.join(1, 'process')]
        for (const thread of threads) thread.isReachable = false
        for (const thread of threads) thread.die()
      }
      assert.deepEqual(
        tasks.flatMap(({ losses, soleLosses }) => [losses, soleLosses]),
        [2, 0, 2, 0],
      )

      const threads = [farm.join(1, 'process'), farm.join(1, 'process')]
      farm.advance(1000)
      for (const thread of threads) assert.equal(thread.finish(), 0)
      assert.deepEqual(
        threads.flatMap(({ items }) => items),
        [[0]],
      )
    })
  })
})
