import assert from 'node:assert/strict'
import { Queue } from '../../src/sockets/io/queue.ts'
import { Random } from '../helpers/random.ts'
import { nextIteration, upTo } from './ends.ts'

/**
 * Returns the CPU time of the fastest of several rounds, in microseconds. Other processes can only slow a
 * round down.
 */
function measureCpuTime(work: () => void): number {
  const rounds = upTo(3).map(() => {
    const before = process.cpuUsage()
    work()
    const { user, system } = process.cpuUsage(before)
    return user + system
  })
  return Math.min(...rounds)
}

describe('a queue', () => {
  it('matches an array under random pushes, shifts and removals', () => {
    const queue = new Queue<number>()
    let model: number[] = []
    const random = new Random(1)
    for (const step of upTo(60_000)) {
      // It grows for a while, then it shrinks
      const isGrowing = step % 12_000 < 6000
      if (random.below(10) < (isGrowing ? 7 : 2)) {
        queue.push(step)
        model.push(step)
      } else if (random.below(2) === 0 && model.length > 0) {
        const [gone] = model.splice(random.below(model.length), 1)
        queue.remove(gone as number)
      } else assert.equal(queue.shift(), model.shift())
      if (random.below(9000) === 0) {
        assert.deepEqual(queue.drain(), model)
        model = []
      }
      assert.equal(queue.size, model.length)
      assert.equal(queue.peek(), model[0])
    }
    assert.deepEqual(queue.drain(), model)
  })

  it('removes items at a cost that does not grow with their number', () => {
    const leave = (count: number, order: (items: object[]) => object[]) => () => {
      const queue = new Queue<object>()
      const items = upTo(count).map(() => ({}))
      for (const each of items) queue.push(each)
      for (const each of order(items)) queue.remove(each)
      assert.equal(queue.size, 0)
    }
    for (const order of [(items: object[]) => items, (items: object[]) => items.toReversed()]) {
      const [few, many] = [measureCpuTime(leave(2000, order)), measureCpuTime(leave(120_000, order))]
      // Linear cost is about 60 times as much, plus garbage collection. Quadratic cost would be thousands of
      // times as much
      assert.ok(many < few * 1200, `${few} µs for 2,000, ${many} µs for 120,000`)
    }
  })

  it('releases removed items while an earlier item stays queued', async () => {
    const queue = new Queue<object>()
    const gone: WeakRef<object>[] = []
    queue.push({})
    for (const _ of upTo(100)) {
      const item = {}
      gone.push(new WeakRef(item))
      queue.push(item)
      queue.remove(item)
    }
    await nextIteration()
    globalThis.gc?.()
    assert.ok(gone.filter((each) => each.deref()).length <= 1)
  })
})
