import { deepEqual, equal, match, rejects } from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type JetStreamManager, jetstreamManager } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { temporaryFolder } from '../../../../../test/helpers/folder.ts'
import { until } from '../../../../../test/helpers/until.ts'
import { Engines } from '../../../src/index.ts'
import { JetStreamQueue } from '../../../src/jetstream.ts'
import { range } from '../../items.ts'
import { describeWithNewNats, type Nats } from '../nats.ts'
import { collectWarnings } from '../warnings.ts'
import { Cluster } from './cluster.ts'

const ITEMS = range(3)
const POLLING = { timeout: 120_000, interval: 100 }
const id = { id: 'a' }

async function waitForFile(file: string): Promise<void> {
  const { existsSync } = await import('node:fs')
  while (!existsSync(file)) await new Promise((resolve) => setTimeout(resolve, 20))
}

const twice = (value: number) => 2 * value

describeWithNewNats('a JetStreamQueue whose replicas may differ', function () {
  this.timeout(300_000)
  const warnings = collectWarnings()
  let cluster: Cluster
  let engines: Engines
  let client: NatsConnection
  let manager: JetStreamManager
  let queue: JetStreamQueue
  let name: string
  let stream: string

  before(async () => {
    engines = await Engines.start({ count: 1 })
    cluster = await Cluster.start()
    await cluster.whenHealthy()
    client = await connect({ servers: getServer(0).address, timeout: 60_000 })
    manager = await jetstreamManager(client, { timeout: 60_000 })
  })
  after(async () => {
    await client?.close()
    await Promise.all([engines?.close(), cluster?.[Symbol.asyncDispose]()])
  })
  beforeEach(async () => {
    const options = getServer(0).createQueueOptions({ replicas: 3, ignoreClusterUpdates: true })
    name = options.name
    stream = `czmq-${name}-tasks`
    queue = await JetStreamQueue.open(options)
  })
  afterEach(() => queue.close())

  function getServer(index: number): Nats {
    return cluster.servers[index] as Nats
  }

  /** Resolves to a server's own copy of the task stream. */
  async function getReplica(server: number) {
    return (await cluster.listStreams(server)).find((each) => each.name === stream)
  }

  /** Runs a worker until `action` has ended. */
  async function serveDuring<T>(action: () => Promise<T>): Promise<T> {
    const controller = new AbortController()
    const serving = queue.serve(engines, { signal: controller.signal })
    try {
      return await action()
    } finally {
      controller.abort()
      await serving
    }
  }

  async function waitForTasks(count: number): Promise<void> {
    for (const server of range(3))
      await until(async () => (await getReplica(server))?.state.messages === count, POLLING)
  }

  it('does not warn of tasks that wait for a worker, or of a long task', async () => {
    const gate = join(temporaryFolder(), 'gate')
    const controller = new AbortController()
    const options = getServer(0).createQueueOptions({ replicas: 3, ignoreClusterUpdates: true })
    await using unserved = await JetStreamQueue.open(options)
    const aborted = rejects(unserved.map(twice, ITEMS, { ...id, signal: controller.signal }).toArray())

    await serveDuring(async () => {
      const checks = [options.name, name].map((each) =>
        client.subscribe(`$JS.API.CONSUMER.INFO.czmq-${each}-tasks.*`),
      )
      const results = queue.map(waitForFile, [gate], id).toArray()
      await until(() => checks.every((each) => each.getReceived() >= 2), POLLING)
      writeFileSync(gate, '')
      await results
    })
    controller.abort()
    await aborted
    deepEqual(
      warnings.all.filter((text) => text.includes('does not deliver')),
      [],
    )
  })

  it('warns of a task that is not delivered, and finishes after the remedy of the manual', async () => {
    const manual = readFileSync(join(import.meta.dirname, '../../../docs/queues.md'), 'utf8')
    const results = queue.map(twice, ITEMS, id).toArray()
    await waitForTasks(ITEMS.length)

    // The new consumer skips the stored tasks, like one whose replica lacks them. It works with any server
    const { config } = await manager.consumers.info(stream, 'engines')
    await manager.consumers.delete(stream, 'engines')
    await manager.consumers.add(stream, { ...config, filter_subject: `czmq.${name}.task.none.*` })

    await serveDuring(async () => {
      await warnings.expect(/has stored a task in .*, but does not deliver it.* See "Clusters"/)
      match(manual, /### Clusters\n[^#]*`nats stream rm czmq-NAME-tasks`/)
      equal(await manager.streams.delete(stream), true)
      deepEqual(await results, ITEMS.map(twice))
    })
    await warnings.expect(/has resumed .* does not deliver it/)
  })
})
