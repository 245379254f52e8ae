import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { itConcurrently } from '../../../../test/helpers/together.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { describeWithNewNats, Nats } from './nats.ts'
import { collectWarnings } from './warnings.ts'

const twice = (value: number) => 2 * value

describeWithNewNats('a JetStreamQueue with maxBytes', function () {
  this.timeout(180_000)
  const warnings = collectWarnings()
  let nats: Nats
  let engines: Engines
  before(async () => {
    nats = await Nats.makeNew('-js')
    engines = await Engines.start({ count: 1 })
  })
  after(() => Promise.all([engines.close(), nats.close()]))

  async function manage<T>(work: (manager: JetStreamManager) => Promise<T>, server = nats): Promise<T> {
    await using client = await connect({ servers: server.address, timeout: 60_000 })
    return await work(await jetstreamManager(client, { timeout: 60_000 }))
  }

  itConcurrently({
    async 'yields only stored results, and warns while the streams are full'() {
      const options = nats.createQueueOptions({ maxBytes: 100_000 })
      const idleOptions = nats.createQueueOptions({ maxBytes: 100_000 })
      await using worker = await JetStreamQueue.open(options)
      await using reader = await JetStreamQueue.open(options)
      await using idle = await JetStreamQueue.open(idleOptions)
      void worker.serve(engines)
      // Each stream has room for one large message
      const large = 'x'.repeat(60_000)
      const submitted = idle.submit((text: string) => text.length, [large, large], { id: 'a' })
      const results = reader.map((length: number) => 'x'.repeat(length), [60_000, 60_000], { id: 'a' })
      const read = results.toArray()
      const full = (name: string) => `The queue ${name} is waiting: NATS reports "maximum bytes exceeded"`
      const countWarnings = (name: string) => warnings.all.filter((text) => text === full(name)).length
      await until(() => countWarnings(options.name) === 2 && countWarnings(idleOptions.name) === 1)
      equal(await Promise.race([read, submitted, Promise.resolve('waiting')]), 'waiting')

      // A higher maxBytes does not help
      await using _raised = await JetStreamQueue.open({ ...idleOptions, maxBytes: 1_000_000 })
      await manage(async ({ streams }) =>
        equal((await streams.info(`czmq-${idleOptions.name}-tasks`)).config.max_bytes, 100_000),
      )

      await manage(async ({ streams }) => {
        await streams.update(`czmq-${options.name}-results`, { max_bytes: 1_000_000 })
        await streams.update(`czmq-${idleOptions.name}-tasks`, { max_bytes: 1_000_000 })
      })
      deepEqual([await read, await submitted], [[large, large], 2])
      await until(() => warnings.all.filter((text) => /has resumed.*maximum bytes/.test(text)).length === 3)
    },

    async 'warns while the server is down, and creates the streams that it has lost'() {
      await using server = await Nats.makeNew('-js')
      const options = server.createQueueOptions({ name: 'wiped', maxBytes: 1_000_000 })
      await using queue = await JetStreamQueue.open(options)
      await using worker = await JetStreamQueue.open({ ...options, maxBytes: undefined })
      void worker.serve(engines)
      const results = queue.map(twice, range(30), { id: 'a', window: 5 })[Symbol.asyncIterator]()
      await results.next()
      await server.kill()
      server.wipe()
      await warnings.expect(/wiped is waiting: the connection to \S+ is lost/)
      await server.start()
      deepEqual(await collect(results), range(30).slice(1).map(twice))
      await warnings.expect(/wiped has resumed after \d+ s\. It was waiting because the connection/)
      await warnings.expect(/wiped has lost the stream \S+-tasks with its content/)
      await manage(
        async ({ streams }) =>
          equal((await streams.info(`czmq-${options.name}-results`)).config.max_bytes, 1_000_000),
        server,
      )
    },
  })

  it('loses no task at a limit that a task exceeds by a few bytes', async () => {
    const options = nats.createQueueOptions()
    const stream = `czmq-${options.name}-tasks`
    const getState = () => manage(async ({ streams }) => (await streams.info(stream)).state)
    await using queue = await JetStreamQueue.open(options)
    await queue.submit(twice, range(5), { id: 'a' })
    const max_bytes = (await getState()).bytes - 10
    await manage(async ({ streams }) => {
      await streams.purge(stream)
      await streams.update(stream, { max_bytes, discard: 'new' })
    })

    const submitted = queue.submit(twice, range(9), { id: 'b' })
    await until(async () => (await getState()).messages === 4, { interval: 20 })
    void queue.serve(engines)
    equal(await submitted, 9)
    deepEqual(await queue.results('b').toArray(), range(9).map(twice))
  })

  it('works in an account that requires max_bytes, on a server with a short duplicate window', async () => {
    const settings = join(temporaryFolder(), 'nats.conf')
    const account =
      'accounts { A { jetstream { max_bytes_required: true }, users: [{ user: a, password: b }] } }'
    writeFileSync(settings, `jetstream { limits { duplicate_window: "1s" } }\n${account}`)
    await using strict = await Nats.makeNew('-c', settings)
    await rejects(strict.open({ user: 'a', pass: 'b' }), /Set the maxBytes option/)
    await using queue = await strict.open({ user: 'a', pass: 'b', maxBytes: 1_000_000 })
    void queue.serve(engines)
    deepEqual(await queue.map(twice, [1], { id: 'a' }).toArray(), [2])
  })
})
