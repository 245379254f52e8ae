import { deepEqual, equal, rejects } from 'node:assert/strict'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { describeNats } from './nats.ts'
import { openSlowQueue } from './slow-link.ts'

const twice = (value: number) => 2 * value

const sources: Record<string, (items: number[]) => Iterable<number> | AsyncIterable<number>> = {
  array: (items) => items,
  set: (items) => new Set(items),
  iterator: (items) => items.values(),
  async *'async generator'(items) {
    for (const item of items) yield await new Promise<number>((resolve) => setImmediate(resolve, item))
  },
}

/** Runs until the file `gate` exists. */
async function block(item: number, gate: string): Promise<number> {
  const fs = await import('node:fs')
  fs.writeFileSync(`${gate}-${item}`, '')
  while (!fs.existsSync(gate)) await new Promise((resolve) => setTimeout(resolve, 10))
  return item
}

describeNats('a run that is refused or ends early', function (nats) {
  let engines: Engines
  let client: NatsConnection
  let manager: JetStreamManager
  let options: QueueOptions
  let queue: JetStreamQueue
  this.timeout(120_000)
  before(async () => {
    engines = await Engines.start({ count: 1 })
    client = await connect({ servers: nats().address })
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
  const untilTasks = (count: number) =>
    until(async () => (await getState('tasks')).messages === count, { interval: 20 })
  const getLastWrites = () =>
    Promise.all(['tasks', 'results', 'sizes'].map(async (name) => (await getState(name)).last_seq))

  /** Runs the items 0 to 5. Those in `failing` get no result. */
  async function storeResults(failing: number[]): Promise<void> {
    await using worker = await JetStreamQueue.open(options)
    void worker.serve(engines)
    await engines.at(0)?.set({ failing })
    const work = (item: number) =>
      Reflect.get(globalThis, 'failing').includes(item) ? Promise.reject(new Error('no')) : 2 * item
    await collect(queue.map(work, range(6), { id: 'a' }).settled())
    await untilTasks(0)
  }

  for (const [kind, toSource] of Object.entries(sources))
    it(`changes nothing if a late item of its ${kind} is different`, async () => {
      await storeResults([0, 1, 2, 3, 4])
      await queue.submit(twice, range(8), { id: 'a' })
      const before = await getLastWrites()
      const other = range(8).map((item) => item + 100)
      const window = kind === 'array' || kind === 'set' ? 2 : 100
      await rejects(queue.submit(twice, toSource(other), { id: 'a' }), /item 5 is different/)
      await rejects(queue.map(twice, toSource(other), { id: 'a', window }).toArray(), /item 5 is different/)
      deepEqual(await getLastWrites(), before)
      void queue.serve(engines)
      deepEqual(await queue.results('a').toArray(), range(8).map(twice))
    })

  for (const gap of [4, 300])
    it(`changes nothing if only its last item is different, after ${gap} items without a record`, async () => {
      const worker = await JetStreamQueue.open(options)
      void worker.serve(engines)
      // An item that cannot be sent gets no task
      const first = [...range(gap).map(() => Symbol()), 1]
      await collect(queue.map((item: unknown) => item, first, { id: 'a' }).settled())
      await worker.close()
      const before = await getLastWrites()
      await rejects(
        queue.map(twice, range(gap + 1), { id: 'a', window: 2 }).toArray(),
        new RegExp(`item ${gap} is different`),
      )
      deepEqual(await getLastWrites(), before)
    })

  function* failAfter(count: number): Iterable<number> {
    yield* range(count)
    throw new Error('damaged')
  }

  for (const method of ['submit', 'map'] as const)
    it(`leaves the batch incomplete only if its ${method} was adding items`, async () => {
      await storeResults([])
      void queue.serve(engines)
      const run = (items: Iterable<number>) =>
        method === 'map'
          ? queue.map(twice, items, { id: 'a' }).toArray()
          : queue.submit(twice, items, { id: 'a' })
      await rejects(run(failAfter(6)), /damaged/)
      deepEqual(await queue.results('a').toArray(), range(6).map(twice))
      await rejects(run(failAfter(9)), /damaged/)
      await rejects(collect(queue.results('a').settled()), /stopped after 9 items/)
      await run(range(9))
      deepEqual(await queue.results('a').toArray(), range(9).map(twice))
    })

  it('keeps readers waiting while it adds items', async () => {
    await storeResults([])
    let read: Promise<unknown> | undefined
    async function* items() {
      yield* range(7)
      await untilTasks(1)
      read = queue.results('a').toArray()
      // Use a second reader as a barrier: when it ends, the first reader has made the same requests
      await rejects(queue.results('none').toArray(), /has no batch/)
      yield 7
    }
    await queue.submit(twice, items(), { id: 'a' })
    void queue.serve(engines)
    deepEqual(await read, range(8).map(twice))
  })

  it('changes nothing if the different item is still running', async () => {
    const gate = join(temporaryFolder(), 'gate')
    await queue.submit(block, range(3), { id: 'a', args: [gate] })
    void queue.serve(engines)
    await until(() => existsSync(`${gate}-0`))
    const refused = rejects(queue.submit(block, [7, 8, 9], { id: 'a', args: [gate] }), /is different/)
    // Use a second submission as a barrier: when it ends, the run above has made its first requests
    await queue.submit(twice, [0], { id: 'marker' })
    writeFileSync(gate, '')
    await refused
    deepEqual(await queue.results('a').toArray(), range(3))
  })

  it('can be resumed from a lazy source whose window ends before the stored results', async () => {
    await storeResults([0])
    void queue.serve(engines)
    deepEqual(
      await queue.map(twice, range(8).values(), { id: 'a', window: 1 }).toArray(),
      range(8).map(twice),
    )
  })

  it('extends keep if it is left before it has submitted a task', async () => {
    await storeResults([])
    const keep = 30 * 86_400_000
    for await (const _ of queue.map(twice, range(6), { id: 'a', keep, window: 1 })) break
    await queue.close()
    equal((await manager.streams.info(`czmq-${options.name}-results`)).config.max_age, keep * 1_000_000)
  })

  it("withdraws its unconfirmed tasks, but not another run's tasks", async () => {
    const items = range(150).map(() => 'x'.repeat(1000))
    const measure = (text: string) => text.length
    await queue.submit(measure, items.slice(0, 3), { id: 'a' })
    await using link = await openSlowQueue(options, 100_000)
    const stop = new AbortController()
    const read = link.queue.map(measure, items, { id: 'a', signal: stop.signal }).toArray()
    await until(() => link.bytes.toBackend > 20_000)
    stop.abort()
    await rejects(read, { name: 'AbortError' })
    await link.queue.close()
    equal((await getState('tasks')).messages, 3)
  })

  for (const isResumed of [false, true])
    it(`has its prefetched tasks ${isResumed ? 'run if the batch is resumed' : 'dropped'}`, async () => {
      const gate = join(temporaryFolder(), 'gate')
      void queue.serve(engines)
      const busy = engines.run(block, 9, gate)
      const stop = new AbortController()
      const read = queue.map(block, [0], { id: 'a', args: [gate], signal: stop.signal }).toArray()
      await until(
        async () =>
          (await manager.consumers.info(`czmq-${options.name}-tasks`, 'engines')).num_ack_pending > 0,
      )
      stop.abort()
      await rejects(read, { name: 'AbortError' })
      await (isResumed ? queue.submit(block, [0], { id: 'a', args: [gate] }) : untilTasks(0))
      writeFileSync(gate, '')
      await busy
      await untilTasks(0)
      equal(existsSync(`${gate}-0`), isResumed)
    })

  it("yields the stored results before its source's error, without a worker", async () => {
    await storeResults([2])
    async function* failing() {
      yield* range(8)
      await untilTasks(3)
      throw new Error('damaged')
    }
    const read = async <T>(results: AsyncIterable<T>) => {
      const values: T[] = []
      await rejects(async () => {
        for await (const value of results) values.push(value)
      }, /damaged/)
      await untilTasks(0)
      return values
    }
    deepEqual(await read(queue.map(twice, failing(), { id: 'a' })), [0, 2])
    deepEqual(
      (await read(queue.map(twice, failing(), { id: 'a' }).settled())).map(({ index }) => index),
      [0, 1, 3, 4, 5],
    )
  })
})
