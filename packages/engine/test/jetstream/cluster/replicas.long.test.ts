// A real lag or election lasts only moments. So the three servers are healthy, and the queue's link imitates the fault.

import { deepEqual, equal, ok } from 'node:assert/strict'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { until } from '../../../../../test/helpers/until.ts'
import { Engines } from '../../../src/index.ts'
import { JetStreamQueue, type QueueOptions } from '../../../src/jetstream.ts'
import { range } from '../../items.ts'
import { describeWithNewNats, type Nats } from '../nats.ts'
import { openRewrittenLink } from '../rewritten-link.ts'
import { collectWarnings } from '../warnings.ts'
import { Cluster } from './cluster.ts'

const ITEMS = range(5)

const twice = (value: number) => 2 * value

describeWithNewNats('a JetStreamQueue with three replicas', function () {
  this.timeout(180_000)
  const warnings = collectWarnings()
  let cluster: Cluster
  let nats: Nats
  let options: QueueOptions
  let engines: Engines
  let worker: JetStreamQueue

  before(async () => {
    engines = await Engines.start({ count: 1 })
    cluster = await Cluster.start()
    await cluster.whenHealthy()
    nats = cluster.servers[0] as Nats
    options = nats.createQueueOptions({ replicas: 3, ignoreClusterUpdates: true })
    worker = await JetStreamQueue.open(options)
    void worker.serve(engines)
    await worker.map(twice, ITEMS, { id: 'first' }).toArray()
  })
  after(async () => {
    await worker?.close()
    await Promise.all([engines?.close(), cluster?.[Symbol.asyncDispose]()])
  })

  it("keeps a consumer that is ahead of the stream's leader", async () => {
    await using client = await connect({ servers: nats.address, timeout: 60_000 })
    const { consumers } = await jetstreamManager(client, { timeout: 60_000 })
    ok((await consumers.info(`czmq-${options.name}-tasks`, 'engines')).delivered.stream_seq > 0)
    let traffic = ''
    using link = await openRewrittenLink(nats, (lines) => {
      traffic += lines
      return lines.replace(/(?<="last_seq":)\d+/g, ({ length }) => '0'.padEnd(length))
    })
    await (await JetStreamQueue.open({ ...options, servers: link.servers })).close()
    ok(traffic.includes('"last_seq":'))
    equal(traffic.includes('CONSUMER.DELETE'), false)
    deepEqual(
      warnings.all.filter((text) => text.includes('has lost')),
      [],
    )
  })

  it('stores tasks after a reconnection, while no server responds for the consumer', async () => {
    let isElecting = false
    let hasAsked = false
    using link = await openRewrittenLink(nats, (lines) => {
      if (!isElecting) return lines
      hasAsked ||= lines.includes('$JS.API.CONSUMER.INFO')
      return lines.replaceAll('$JS.API.CONSUMER.INFO', '$NO.API.CONSUMER.INFO')
    })
    await using queue = await JetStreamQueue.open({ ...options, servers: link.servers })
    isElecting = true
    link.reset()
    await until(() => hasAsked)
    const signal = AbortSignal.timeout(60_000)
    equal(await queue.submit(twice, ITEMS, { id: 'second', signal }), ITEMS.length)
    deepEqual(await worker.results('second').toArray(), ITEMS.map(twice))
  })
})
