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
})
