import { deepEqual, equal, rejects } from 'node:assert/strict'
import { Engines } from '../../src/index.ts'
import { range } from '../items.ts'
import { describeNats } from './nats.ts'

const echo = (item: number) => item

describeNats('a batch over a collection', (nats) => {
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  it('has the items that the collection had at the call', async () => {
    await using queue = await nats().open()
    void queue.serve(engines)
    const list = range(20)
    const results = queue.map(echo, list, { id: 'map' })
    const submitted = queue.submit(echo, list, { id: 'submit' })
    list.length = 0

    deepEqual(await results.toArray(), range(20))
    equal(await submitted, 20)
    deepEqual(await queue.results('submit').toArray(), range(20))
  })

  it('takes the items that are appended in time, also when it resumes', async () => {
    await using queue = await nats().open()
    for (const _ of ['first run', 'resumed run']) {
      const set = new Set([0])
      const submitted = queue.submit(echo, set, { id: 'a' })
      set.add(1)
      equal(await submitted, 2)
    }
  })

  it('throws after its last result if items came too late, and runs them when it is run again', async () => {
    await using queue = await nats().open()
    void queue.serve(engines)
    const list = [0, 1]
    const results: number[] = []
    await rejects(async () => {
      for await (const item of queue.map(echo, list, { id: 'a' })) if (results.push(item) === 2) list.push(2)
    }, /appended after the batch had been submitted.* again with the same collection and id$/)

    deepEqual(results, [0, 1])
    deepEqual(await queue.map(echo, list, { id: 'a' }).toArray(), [0, 1, 2])
  })

  it('resumes a work list from its seeds only as list.values()', async () => {
    await using queue = await nats().open()
    void queue.serve(engines)
    const seedCount = 4
    const itemCount = 12
    // With a window below the number of seeds, each new item is appended before the map reaches the end
    const crawl = async (toSource: (list: number[]) => Iterable<number>, task = echo) => {
      const list = range(seedCount)
      const results: number[] = []
      for await (const item of queue.map(task, toSource(list), { id: 'a', window: 2 })) {
        results.push(item)
        if (item + seedCount < itemCount) list.push(item + seedCount)
      }
      return results
    }
    const failAtSix = (item: number) => {
      if (item === 6) throw new Error('unreachable page')
      return item
    }
    const rejectStored = (item: number) => {
      if (item < 6) throw new Error('computed again')
      return item
    }

    await rejects(
      crawl((list) => list, failAtSix),
      /unreachable page/,
    )
    await rejects(
      crawl((list) => list),
      /has more items than the 4 of this run/,
    )
    deepEqual(await crawl((list) => list.values(), rejectStored), range(itemCount))
    deepEqual(await queue.results('a').toArray(), range(itemCount))
  })
})
