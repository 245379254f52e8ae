// A link changes the version that the server reports, so these tests run with any server.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'
import { range } from '../items.ts'
import { describeNats, Nats } from './nats.ts'
import { claimVersion, openRewrittenLink, type RewrittenLink } from './rewritten-link.ts'
import { collectWarnings } from './warnings.ts'

const ITEMS = range(3)
const LOGIN = { user: 'a', pass: 'b' }
const OLD_FOR_LIMIT =
  /nats-server 2\.10\.4 can drop tasks and results .* Use nats-server 2\.10\.5 or later, or a queue without maxBytes/
const OLD_FOR_REPLICAS =
  /nats-server 2\.10\.26 can store a task and never deliver it\. Use nats-server 2\.10\.27 or later/
const maxBytes = 1_000_000

const twice = (value: number) => 2 * value

/** Writes a configuration whose account may have three streams. Returns the server's flags for it. */
function allowThreeStreams(): string[] {
  const file = join(temporaryFolder(), 'nats.conf')
  const account = 'jetstream { max_streams: 3 }, users: [{ user: a, password: b }]'
  writeFileSync(file, `accounts { A { ${account} } }`)
  return ['-js', '-c', file]
}

describeNats('a queue whose server cannot keep its promises', (nats) => {
  collectWarnings()
  let engines: Engines
  let client: NatsConnection
  let manager: JetStreamManager
  let link: RewrittenLink
  let rewrite: (lines: string) => string
  let options: QueueOptions
  before(async () => {
    engines = await Engines.start({ count: 1 })
    client = await connect({ servers: nats().address, timeout: 60_000 })
    manager = await jetstreamManager(client, { timeout: 60_000 })
    link = await openRewrittenLink(nats(), (lines, direction) =>
      direction === 'toClient' ? rewrite(lines) : lines,
    )
  })
  after(async () => {
    link[Symbol.dispose]()
    await Promise.all([engines.close(), client.close()])
  })
  beforeEach(() => {
    options = nats().createQueueOptions({ servers: link.servers })
  })

  function open(version: string, more: Partial<QueueOptions>, change = (lines: string) => lines) {
    rewrite = (lines) => change(claimVersion(lines, version))
    return JetStreamQueue.open({ ...options, ...more })
  }

  async function storeBatches(opening: Promise<JetStreamQueue>): Promise<void> {
    await using queue = await opening
    for (const id of ['read', 'resumed', 'cancelled']) await queue.submit(twice, ITEMS, { id })
  }

  /** Checks that the queue refuses new batches without storing them, and finishes those of `storeBatches`. */
  async function assertOnlyDrains(queue: JetStreamQueue, refusal: RegExp): Promise<void> {
    await rejects(queue.submit(twice, ITEMS, { id: 'new' }), refusal)
    await rejects(queue.map(twice, ITEMS, { id: 'new' }).toArray(), refusal)
    await rejects(queue.results('new').toArray(), /has no batch/)

    equal(await queue.cancel('cancelled'), ITEMS.length)
    for (const id of ['resumed', 'cancelled']) equal(await queue.submit(twice, ITEMS, { id }), ITEMS.length)
    void queue.serve(engines)
    deepEqual(await queue.results('read').toArray(), ITEMS.map(twice))
    deepEqual(await queue.map(twice, ITEMS, { id: 'resumed' }).toArray(), ITEMS.map(twice))
  }

  it('is not created with maxBytes before 2.10.5, or with replicas before 2.10.27', async () => {
    await rejects(open('2.10.4', { maxBytes }), OLD_FOR_LIMIT)
    await rejects(open('2.10.26', { replicas: 3 }), OLD_FOR_REPLICAS)
    await rejects(manager.streams.info(`czmq-${options.name}-tasks`), /stream not found/)
    await storeBatches(open('2.9.10', {}))
  })

  it('gets no limited result stream from a later program', async () => {
    await (await open('2.10.4', {})).close()
    await using queue = await open('2.10.4', { maxBytes })
    await rejects(queue.submit(twice, ITEMS, { id: 'new' }), OLD_FOR_LIMIT)
    await storeBatches(open('2.10.4', {}))
  })

  it('ignores the version of a leaf node without JetStream', async () => {
    await storeBatches(open('2.9.10', { maxBytes }, (lines) => lines.replace('"jetstream":true,', '')))
  })

  it('only finishes its stored batches if it has a size limit, until the server is upgraded', async () => {
    await storeBatches(open('2.10.5', { maxBytes }))
    await using queue = await open('2.10.4', {})
    await assertOnlyDrains(queue, OLD_FOR_LIMIT)
    await using upgraded = await open('2.11.0-RC.1', { maxBytes })
    equal(await upgraded.submit(twice, ITEMS, { id: 'new' }), ITEMS.length)
  })

  it('only finishes its stored batches if it has several replicas', async () => {
    await storeBatches(open('2.10.27', {}))
    const replicate = (lines: string) => lines.replaceAll('"num_replicas":1', '"num_replicas":3')
    await using queue = await open('2.10.26', { replicas: 3 }, replicate)
    await assertOnlyDrains(queue, OLD_FOR_REPLICAS)
  })

  it('only finishes its stored batches if it has fewer replicas than requested', async () => {
    await storeBatches(open('2.10.27', {}))
    await using queue = await open('2.10.27', { replicas: 3 })
    await assertOnlyDrains(queue, /has 1 of the 3 requested replicas/)
  })

  for (const lost of ['tasks', 'results'])
    it(`restores its lost stream of ${lost}`, async () => {
      await storeBatches(open('2.10.5', { maxBytes }))
      await manager.streams.delete(`czmq-${options.name}-${lost}`)
      await using queue = await open('2.10.4', { maxBytes })
      equal(await queue.submit(twice, ITEMS, { id: 'resumed' }), ITEMS.length)
      equal((await manager.streams.info(`czmq-${options.name}-${lost}`)).config.max_bytes, maxBytes)
    })

  it('only finishes its stored batches without a third stream, until the account allows one', async () => {
    await using server = await Nats.make(...allowThreeStreams())
    await storeBatches(server.open({ name: 'jobs', ...LOGIN }))
    await using operator = await connect({ servers: server.address, timeout: 60_000, ...LOGIN })
    const { streams } = await jetstreamManager(operator, { timeout: 60_000 })
    await streams.delete('czmq-jobs-sizes')
    await streams.add({ name: 'other' })

    await using queue = await server.open({ name: 'jobs', ...LOGIN })
    await assertOnlyDrains(
      queue,
      /needs a third stream, czmq-jobs-sizes, .* Let the NATS account create that stream/,
    )
    await streams.delete('other')
    deepEqual(await queue.map(twice, ITEMS, { id: 'new' }).toArray(), ITEMS.map(twice))
  })
})
