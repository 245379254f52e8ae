import { deepEqual, equal } from 'node:assert/strict'
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { describeNats } from './nats.ts'

/** Creates a file, and runs until it is removed. */
async function holdFile(file: string): Promise<void> {
  const fs = await import('node:fs')
  fs.writeFileSync(file, '')
  while (fs.existsSync(file)) await new Promise((resolve) => setTimeout(resolve, 10))
}

describeNats('a task that outlasts the streams of its queue', function (nats) {
  this.timeout(120_000)
  const folder = freshFolder()

  it('does not acknowledge the new task that has its sequence number', async () => {
    const options = nats().createQueueOptions({ ackWait: 600_000 })
    const [file, tasks] = [join(folder(), 'running'), `czmq-${options.name}-tasks`]
    await using engines = await Engines.start({ count: 1 })
    await using client = await connect({ servers: nats().address, timeout: 60_000 })
    const manager = await jetstreamManager(client, { timeout: 60_000 })
    await using worker = await JetStreamQueue.open(options)
    const stop = new AbortController()
    const serving = worker.serve(engines, { signal: stop.signal, grace: 600_000 })
    await worker.submit(holdFile, [file], { id: 'old' })
    await until(() => existsSync(file))
    stop.abort()

    for (const stream of [tasks, `czmq-${options.name}-results`]) await manager.streams.delete(stream)
    await using queue = await JetStreamQueue.open(options)
    await queue.submit((value: number) => 2 * value, [21], { id: 'new' })
    // Hold the new task, as another worker would
    const held = await (await manager.jetstream().consumers.get(tasks, 'engines')).next()
    equal(held?.seq, 1)
    rmSync(file)
    await serving
    await worker.close()

    held.nak()
    void queue.serve(engines)
    deepEqual(await queue.results('new').toArray(), [42])
  })
})
