import { deepEqual, equal, rejects } from 'node:assert/strict'
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { describeNats } from './nats.ts'
import { openRewrittenLink } from './rewritten-link.ts'

const REFUSAL =
  /^Error: A batch with this id has more items than the \d+ of this run\. Pass all its items, or use a new id for a different batch$/
const id = { id: 'a' }

const twice = (value: number) => 2 * value

function* failAfter(count: number): Iterable<number> {
  yield* range(count)
  throw new Error('damaged')
}

describeNats('a run with fewer items than its batch', (nats) => {
  let engines: Engines
  let client: NatsConnection
  let manager: JetStreamManager
  let options: QueueOptions
  let queue: JetStreamQueue
  before(async () => {
    engines = await Engines.start({ count: 1 })
    client = await connect({ servers: nats().address, timeout: 60_000 })
    manager = await jetstreamManager(client, { timeout: 60_000 })
  })
  after(() => Promise.all([engines.close(), client.close()]))
  beforeEach(async () => {
    options = nats().createQueueOptions()
    queue = await JetStreamQueue.open(options)
  })
  afterEach(() => queue.close())

  const getState = async (stream: string) =>
    (await manager.streams.info(`czmq-${options.name}-${stream}`)).state
  const getLastWrites = () =>
    Promise.all(['tasks', 'results', 'sizes'].map(async (name) => (await getState(name)).last_seq))

  for (const method of ['submit', 'map'] as const) {
    const run = (items: Iterable<number>, batch = id) =>
      method === 'map' ? queue.map(twice, items, batch).toArray() : queue.submit(twice, items, batch)

    it(`is refused by ${method}, which accepts all items or a new id`, async () => {
      void queue.serve(engines)
      await queue.map(twice, range(6), id).toArray()
      for (const items of [range(5), range(2).values(), [], [].values()]) await rejects(run(items), REFUSAL)
      deepEqual(await queue.results('a').toArray(), range(6).map(twice))

      await run(range(6))
      await run(range(2), { id: 'b' })
      deepEqual(await queue.results('b').toArray(), [0, 2])
    })

    it(`changes nothing if ${method} gets a collection, even in a stopped batch`, async () => {
      await rejects(queue.submit(twice, failAfter(6), id), /damaged/)
      const before = await getLastWrites()
      for (const items of [range(2), new Set([7, 8]), new Float64Array(2)]) await rejects(run(items), REFUSAL)
      await queue.close()
      deepEqual(await getLastWrites(), before)
    })

    it(`leaves a stopped batch at its length if ${method} gets a lazy source`, async () => {
      await rejects(queue.submit(twice, failAfter(6), id), /damaged/)
      await rejects(run(range(2).values()), REFUSAL)
      void queue.serve(engines)
      await rejects(collect(queue.results('a').settled()), /stopped after 6 items/)
    })
  }

  it("is refused after the batch's count has expired", async () => {
    await queue.submit(twice, range(6), id)
    await manager.streams.purge(`czmq-${options.name}-results`)
    await rejects(queue.submit(twice, range(2), id), REFUSAL)
    void queue.serve(engines)
    deepEqual(await queue.results('a').toArray(), range(6).map(twice))
  })

  it('is not refused if it leaves its loop', async () => {
    void queue.serve(engines)
    await queue.map(twice, range(40), id).toArray()
    for await (const value of queue.map(twice, range(40).values(), { ...id, window: 4 }))
      if (value === 4) break
    equal((await queue.results('a').toArray()).length, 40)
  })

  it('keeps the items that another program adds before the run has stored its count', async () => {
    const results = queue.map(twice, range(3), { ...id, window: 1 }).toArray()
    await until(async () => (await getState('tasks')).messages === 1)
    await queue.submit(twice, range(6), id)
    void queue.serve(engines)
    deepEqual(await results, range(3).map(twice))
    deepEqual(await queue.results('a').toArray(), range(6).map(twice))
  })

  it('keeps the items that another program adds before the run restores its count', async () => {
    let traffic = ''
    using link = await openRewrittenLink(nats(), (lines) => {
      traffic += lines
      return lines
    })
    await using first = await JetStreamQueue.open({ ...options, servers: link.servers })
    const results = first.map(twice, range(3).values(), id).toArray()
    await until(() => traffic.split(`PUB czmq.${options.name}.size.a `).length > 2)
    await queue.submit(twice, range(6), id)

    // After a reconnect, a map restores its batch. Its last request asks for the item after its own
    traffic = ''
    link.reset()
    await until(() => traffic.includes(`czmq.${options.name}.result.a.3`))
    void queue.serve(engines)
    deepEqual(await results, range(3).map(twice))
    deepEqual(await queue.results('a').toArray(), range(6).map(twice))
  })
})
