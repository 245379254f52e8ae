import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { itConcurrently } from '../../../../test/helpers/together.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { describeNats } from './nats.ts'
import { collectWarnings } from './warnings.ts'

const twice = (value: number) => 2 * value

describeNats('the results of a batch', function (nats) {
  this.timeout(180_000)
  const warnings = collectWarnings()
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  /** Starts a map that no worker serves, and resolves once it has taken `count` items and submitted them. */
  async function startMap(
    queue: JetStreamQueue,
    options: { length: number; window: number; signal?: AbortSignal },
  ) {
    const { length, window, signal } = options
    let taken = 0
    function* items() {
      while (taken < length) yield taken++
    }
    const read = queue.map(twice, items(), { id: 'a', window, signal }).toArray()
    read.catch(() => {})
    await until(() => taken === Math.min(length, window))
    // The server confirms tasks in order, so the map's tasks are stored once this submission ends
    await queue.submit(twice, [0], { id: 'marker' })
    return { read }
  }

  it('are those of the tasks that were submitted again, not the earlier failures', async () => {
    await using queue = await nats().open()
    const stop = new AbortController()
    const served = queue.serve(engines, { signal: stop.signal })
    await collect(queue.map(() => Promise.reject(new Error('old')), range(4), { id: 'a' }).settled())
    stop.abort()
    await served
    await queue.submit(twice, range(4), { id: 'a' })
    const read = queue.results('a').toArray()
    // Use a second reader as a barrier: when it ends, the first reader has made the same requests
    await rejects(queue.results('none').toArray(), /has no batch/)
    void queue.serve(engines)
    deepEqual(await read, [0, 2, 4, 6])
  })

  itConcurrently({
    async 'include an error for each task that a cancelled map has withdrawn'() {
      await using queue = await nats().open()
      const stop = new AbortController()
      const { read } = await startMap(queue, { length: 20, window: 100, signal: stop.signal })
      stop.abort()
      await rejects(read, { name: 'AbortError' })
      const outcomes = await collect(queue.results('a').settled())
      equal(outcomes.length, 20)
      for (const each of outcomes) match(String(each.status === 'rejected' && each.reason), /was withdrawn/)
    },

    async 'end with an error if the submission was stopped, until the batch is run again'() {
      await using queue = await nats().open()
      void queue.serve(engines)
      function* failing() {
        yield* range(3)
        throw new Error('The input is damaged')
      }
      await rejects(queue.submit(twice, failing(), { id: 'a' }), /damaged/)
      const values: unknown[] = []
      const read = async () => {
        for await (const value of queue.results('a')) values.push(value)
      }
      await rejects(read, /The batch "a" was stopped after 3 items had been submitted/)
      deepEqual(values, [0, 2, 4])
      await queue.submit(twice, range(5), { id: 'a' })
      deepEqual(await queue.results('a').toArray(), range(5).map(twice))
    },

    async 'end with an error if a map was left before it had taken all items'() {
      await using queue = await nats().open()
      void queue.serve(engines)
      for await (const _ of queue.map(twice, range(100), { id: 'a', window: 5 })) break
      await rejects(collect(queue.results('a').settled()), /was stopped after \d+ items/)
    },

    async 'are awaited with a warning while the submission is incomplete, even if it is stopped and resumed'() {
      await using queue = await nats().open({ name: 'late' })
      const stop = new AbortController()
      const { read: mapped } = await startMap(queue, { length: 10, window: 2, signal: stop.signal })
      const read = queue.results('a').toArray()
      await rejects(queue.results('none').toArray(), /has no batch/)
      stop.abort()
      await rejects(mapped, { name: 'AbortError' })
      await warnings.expect(/late is waiting: the batch a is not submitted completely/)
      void queue.serve(engines)
      await queue.submit(twice, range(10), { id: 'a' })
      deepEqual(await read, range(10).map(twice))
      await warnings.expect(/late has resumed/)
    },
  })

  it('are complete if the queue was closed during a map', async () => {
    const options = nats().createQueueOptions()
    const closing = await JetStreamQueue.open(options)
    const { read } = await startMap(closing, { length: 20, window: 100 })
    // The map stores its item count only after its tasks are confirmed, so wait for another submission
    await closing.submit(twice, [0], { id: 'second marker' })
    await closing.close()
    await rejects(read, /The queue was closed/)
    await using queue = await JetStreamQueue.open(options)
    void queue.serve(engines)
    deepEqual(await queue.results('a').toArray(), range(20).map(twice))
  })
})
