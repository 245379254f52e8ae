import { deepEqual, equal, rejects } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'
import { describeNats } from './nats.ts'
import { openRewrittenLink } from './rewritten-link.ts'

async function failWithNote(file: string): Promise<never> {
  const { appendFileSync } = await import('node:fs')
  appendFileSync(file, 'ran\n')
  throw new Error('no')
}

describeNats('a task whose confirmation is lost', function (nats) {
  this.timeout(60_000)
  let options: QueueOptions
  beforeEach(() => {
    options = nats().createQueueOptions()
  })

  /** Opens a link that drops all that the server sends, from the submission of an item's task until `reset`. */
  async function openLink(index: number) {
    let state: 'open' | 'muted' | 'restored' = 'open'
    const submission = new RegExp(`^HPUB \\S+\\.task\\.a\\.${index} `, 'm')
    const link = await openRewrittenLink(nats(), (lines, direction) => {
      if (state === 'open' && submission.test(lines)) state = 'muted'
      return state === 'muted' && direction === 'toClient' ? '' : lines
    })
    function reset(): void {
      state = 'restored'
      link.reset()
    }
    return { ...link, reset }
  }

  async function untilTasks({ stored, left }: { stored: number; left: number }): Promise<void> {
    await using client = await connect({ servers: nats().address })
    const { streams } = await jetstreamManager(client, { timeout: 60_000 })
    await until(async () => {
      const { state } = await streams.info(`czmq-${options.name}-tasks`)
      return state.last_seq === stored && state.messages === left
    })
  }

  it('does not run again if it has failed meanwhile', async () => {
    const file = join(temporaryFolder(), 'runs')
    using link = await openLink(0)
    await using engines = await Engines.start({ count: 1 })
    await using worker = await JetStreamQueue.open(options)
    await using queue = await JetStreamQueue.open({ ...options, servers: link.servers })
    void worker.serve(engines)

    const results = queue.map(failWithNote, [file], { id: 'a', retries: 0 }).toArray()
    const failed = rejects(results, /no/)
    await untilTasks({ stored: 1, left: 0 })
    link.reset()
    await failed
    equal(readFileSync(file, 'utf8'), 'ran\n')
  })

  it('does not return to the queue if it was cancelled meanwhile', async () => {
    using link = await openLink(1)
    await using direct = await JetStreamQueue.open(options)
    await using queue = await JetStreamQueue.open({ ...options, servers: link.servers })
    async function* items(): AsyncGenerator<number> {
      yield 0
      await untilTasks({ stored: 1, left: 1 })
      yield 1
    }

    const outcomes = Array.fromAsync(queue.map((item: number) => item, items(), { id: 'a' }).settled())
    await untilTasks({ stored: 2, left: 2 })
    equal(await direct.cancel('a'), 2)
    link.reset()
    deepEqual(
      (await outcomes).map(({ status }) => status),
      ['rejected', 'rejected'],
    )
    await untilTasks({ stored: 2, left: 0 })
  })
})
