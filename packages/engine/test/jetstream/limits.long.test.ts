import { deepEqual, equal, match, rejects, throws } from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { temporaryFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines, Table } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { useMachines } from '../hosts/machines.ts'
import { collect } from '../items.ts'
import { rescheduleTimers } from '../timers.ts'
import { describeNats } from './nats.ts'

const twice = (n: number) => 2 * n

describeNats('JetStreamQueue edge cases', (nats) => {
  const machines = useMachines()
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  /** Serves a queue until it is closed. */
  function openAndServe(queue: JetStreamQueue): JetStreamQueue {
    void queue.serve(engines)
    return queue
  }

  it('truncates an error that is too large for a message, and continues', async () => {
    await using queue = openAndServe(await nats().open())
    const check = (size: number) =>
      size > 0 ? Promise.reject(Object.assign(new Error('\0'.repeat(size)), { status: 4 })) : 0
    const [large, small, none] = await collect(queue.map(check, [2_000_000, 1, 0], { id: 'a' }).settled())
    match(String(large?.status === 'rejected' && large.reason), /characters left out/)
    deepEqual(
      [small?.status === 'rejected' && Reflect.get(Object(small.reason), 'status'), none?.status],
      [4, 'fulfilled'],
    )
  })

  it('keeps working after a malformed task message, and supports tables', async () => {
    const options = nats().createQueueOptions()
    await using queue = await JetStreamQueue.open(options)
    await queue.submit(twice, [], { id: 'none' })
    const client = await connect({ servers: nats().address })
    await client
      .request(`czmq.${options.name}.task.other.0`, 'not a task', { timeout: 60_000 })
      .finally(() => client.close())
    const table = Table.from([{ n: 1, name: 'a' }])
    deepEqual(
      await openAndServe(queue)
        .map((each: typeof table) => each, [table], { id: 'a' })
        .toArray(),
      [table],
    )
  })

  it('finds results until they expire, and reports expired results', async () => {
    const options = nats().createQueueOptions()
    await using queue = openAndServe(await JetStreamQueue.open(options))
    await queue.map(twice, [1, 2], { id: 'a' }).toArray()
    const client = await connect({ servers: nats().address })
    const { streams } = await jetstreamManager(client, { timeout: 60_000 })
    const expire = (subject: string) =>
      streams.purge(`czmq-${options.name}-results`, { filter: `czmq.${options.name}.${subject}` })
    try {
      await expire('batch.a')
      deepEqual(await queue.results('a').toArray(), [2, 4])
      await expire('result.a.1')
      await rejects(
        queue.results('a').toArray(),
        /no result for item 1: it has expired \(see the keep option\)/,
      )
    } finally {
      await client.close()
    }
  })

  it('rejects a batch id that is reused with different items, and unknown options', async () => {
    await using queue = openAndServe(await nats().open())
    await queue.map(twice, [1, 2], { id: 'a' }).toArray()
    await rejects(queue.map(twice, [1, 5], { id: 'a' }).toArray(), /its item 1 is different\. Use a new id/)
    await rejects(async () => queue.map(twice, [1], {} as never).toArray(), /\bid\b/)
    await rejects(queue.submit(twice, [5, 2], { id: 'a' }), /its item 0 is different/)
    throws(() => queue.map(twice, [1], { id: 'b', retry: 0 } as never), /no option 'retry'/)
    throws(() => queue.results('a', { order: false } as never), /no option 'order'/)
    await rejects(queue.serve(engines, { grase: 1 } as never), /no option 'grase'/)
    await rejects(nats().open({ server: 'x' } as never), /no option 'server'/)
  })

  it('takes an object with another order of keys for a different item', async () => {
    await using queue = openAndServe(await nats().open())
    await queue.map(() => 1, [{ a: 1, b: 2 }], { id: 'a' }).toArray()
    await rejects(
      queue.submit(() => 1, [{ b: 2, a: 1 }], { id: 'a' }),
      /its item 0 is different/,
    )
  })

  it('applies the longest keep to all batches', async () => {
    const options = nats().createQueueOptions()
    await using queue = await JetStreamQueue.open(options)
    for (const keep of [600_000, 900_000, 300_000]) await queue.submit(twice, [1], { id: `${keep}`, keep })
    await using client = await connect({ servers: nats().address })
    const { streams } = await jetstreamManager(client, { timeout: 60_000 })
    equal((await streams.info(`czmq-${options.name}-results`)).config.max_age, 900_000 * 1_000_000)
  })

  it("counts an attempt whose retry on the worker waits for an engine's slow setup", async () => {
    const file = join(temporaryFolder(), 'starts')
    writeFileSync(file, '')
    const prepare = async (path: string) => {
      const isRetry = (await import('node:fs')).statSync(path).size === 1
      if (isRetry) await new Promise((resolve) => setTimeout(resolve, 2100))
    }
    const crash = async (path: string) => {
      const fs = await import('node:fs')
      fs.appendFileSync(path, 'x')
      process.exit(1)
    }
    await using slow = await Engines.start({ count: 1, setup: [prepare, file] })
    await using queue = await nats().open()
    void queue.serve(slow.with({ retries: 1 }))
    await rejects(queue.map(crash, [file], { id: 'a', retries: 0 }).toArray(), { name: 'EngineDied' })
    equal(readFileSync(file, 'utf8'), 'xx')
  })

  it('returns a task to the queue if its retry waits on a worker that has lost its host', async () => {
    const file = join(temporaryFolder(), 'started')
    const hangOnce = async (path: string) => {
      const fs = await import('node:fs')
      if (fs.existsSync(path)) return 'done'
      fs.writeFileSync(path, '')
      return new Promise(() => {})
    }
    const { address: nameserver } = await machines.nameserver()
    const host = await machines.host({ nameserver, grace: 1 })
    const remote = await machines.find({ nameserver, connectTimeout: 600_000 })
    await using queue = await nats().open()
    // Postpone the worker's check of the task until the host has left
    const checks = rescheduleTimers(1000)
    const results = queue.map(hangOnce, [file], { id: 'a' }).toArray()
    try {
      void queue.serve(remote.with({ retries: 1 }))
      await until(() => existsSync(file))
    } finally {
      checks[Symbol.dispose]()
    }
    await host.close()
    await until(() => remote.length === 0)
    checks.fire()
    void queue.serve(engines)
    deepEqual(await results, ['done'])
  })
})
