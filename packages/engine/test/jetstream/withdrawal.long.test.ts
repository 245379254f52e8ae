import { deepEqual, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { jetstream, jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { describeWithNats, Nats } from './nats.ts'

const MAX_PAYLOAD_BYTES = 4096
/** The number of fetched tasks that a withdrawal record can list with `MAX_PAYLOAD_BYTES`. */
const MAX_LISTED = 119

describeWithNats('an aborted map whose tasks were fetched', () => {
  let nats: Nats
  let engines: Engines
  before(async () => {
    const settings = join(temporaryFolder(), 'nats.conf')
    writeFileSync(settings, `max_payload: ${MAX_PAYLOAD_BYTES}`)
    nats = await Nats.make('-js', '-c', settings)
    engines = await Engines.start({ count: 1 })
  })
  after(() => Promise.all([engines.close(), nats.close()]))

  /** Fetches all tasks of a map, aborts the map, and requeues the tasks. Returns the items that still run. */
  async function abortAfterFetching(count: number): Promise<number[]> {
    const options = nats.createQueueOptions({ ackWait: 600_000 })
    const stream = `czmq-${options.name}-tasks`
    await using queue = await JetStreamQueue.open(options)
    await using client = await connect({ servers: nats.address, timeout: 60_000 })
    const consumer = await jetstream(client, { timeout: 60_000 }).consumers.get(stream, 'engines')
    const stop = new AbortController()
    const read = queue.map((item: number) => item, range(count), { id: 'a', signal: stop.signal }).toArray()
    const fetched = await collect(await consumer.fetch({ max_messages: count, expires: 60_000 }))
    stop.abort()
    await rejects(read, { name: 'AbortError' })
    await queue.close()

    for (const message of fetched) message.nak()
    await using worker = await JetStreamQueue.open(options)
    void worker.serve(engines)
    const { streams } = await jetstreamManager(client, { timeout: 60_000 })
    await until(async () => (await streams.info(stream)).state.messages === 0, { interval: 20 })
    const outcomes = await collect(worker.results('a').settled())
    return outcomes.filter(({ status }) => status === 'fulfilled').map(({ index }) => index)
  }

  it('withdraws as many tasks as its withdrawal record can list', async () => {
    deepEqual(await abortAfterFetching(MAX_LISTED), [])
  })

  it('withdraws more tasks than that', async () => {
    deepEqual(await abortAfterFetching(MAX_LISTED + 81), [])
  })
})
