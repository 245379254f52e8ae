// The error of a map may end its program, so the map must have withdrawn its tasks by then.

import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { portOf } from '../../../../test/helpers/port.ts'
import { until } from '../../../../test/helpers/until.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import type { Results } from '../../src/index.ts'
import { JetStreamQueue } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { rescheduleTimers } from '../timers.ts'
import { describeNats } from './nats.ts'

const ABORT_WAIT_MS = 2000
const COUNT = 50
const echo = (item: unknown) => item

type AnyResults = Results<unknown, unknown>
const READERS = {
  'for await': (results) => collect(results),
  toArray: (results) => results.toArray(),
  settled: (results) => collect(results.settled()),
} satisfies Record<string, (results: AnyResults) => Promise<unknown>>

describeNats('a map that ends early', (nats) => {
  let client: NatsConnection
  let forwarder: Forwarder
  let queue: JetStreamQueue
  let countTasks: () => Promise<number>
  before(async () => {
    client = await connect({ servers: nats().address, timeout: 60_000 })
  })
  after(() => client.close())

  beforeEach(async () => {
    forwarder = new Forwarder(nats().address)
    const options = nats().createQueueOptions({ servers: `127.0.0.1:${portOf(await forwarder.start())}` })
    queue = await JetStreamQueue.open(options)
    const { streams } = await jetstreamManager(client, { timeout: 60_000 })
    countTasks = async () => (await streams.info(`czmq-${options.name}-tasks`)).state.messages
  })
  afterEach(async () => {
    forwarder.close()
    await collectWarnings(() => queue.close())
  })

  const whenSubmitted = () => until(async () => (await countTasks()) === COUNT, { interval: 10 })

  /** Cuts the connection at the moment of the error, as the end of the program would. */
  async function readUntilError(reading: Promise<unknown>): Promise<Error> {
    const error = await reading.then(
      () => new Error('It has not failed'),
      (reason: Error) => reason,
    )
    forwarder.cut()
    return error
  }

  for (const [name, read] of Object.entries(READERS)) {
    it(`has withdrawn its tasks when ${name} throws after an abort`, async () => {
      using _ = rescheduleTimers(ABORT_WAIT_MS)
      const stop = new AbortController()
      const failed = readUntilError(read(queue.map(echo, range(COUNT), { id: 'a', signal: stop.signal })))
      await whenSubmitted()
      stop.abort()
      deepEqual([(await failed).name, await countTasks()], ['AbortError', 0])
    })

    // An item that cannot be sent fails without a worker. `settled` ends only if the source fails
    const failure = name === 'settled' ? 'its source' : 'an item'
    it(`has withdrawn its tasks when ${name} throws because ${failure} has failed`, async () => {
      async function* listItems() {
        yield* range(COUNT)
        await whenSubmitted()
        if (name === 'settled') throw new TypeError('The source has failed')
        yield Symbol()
      }
      const error = await readUntilError(read(queue.map(echo, listItems(), { id: 'a', ordered: false })))
      deepEqual([error instanceof TypeError, await countTasks()], [true, 0])
    })
  }

  it('throws 2 s after an abort if the server does not respond', async () => {
    using timers = rescheduleTimers(ABORT_WAIT_MS)
    const stop = new AbortController()
    const reading = queue.map(echo, range(COUNT), { id: 'a', signal: stop.signal }).toArray()
    await whenSubmitted()
    forwarder.silence()
    stop.abort()
    equal(timers.pending, 1)
    timers.fire()
    await assertThrowsAtOnce(reading)
  })

  it('does not wait while it is disconnected', async () => {
    const stop = new AbortController()
    const reading = collect(queue.map(echo, range(COUNT), { id: 'a', signal: stop.signal }))
    await whenSubmitted()
    forwarder.cut()
    await until(() => forwarder.connections > 1)
    stop.abort()
    await assertThrowsAtOnce(reading)
  })
})

async function assertThrowsAtOnce(reading: Promise<unknown>): Promise<void> {
  const thrown = rejects(reading, { name: 'AbortError' }).then(() => true)
  ok(await Promise.race([thrown, new Promise(setImmediate)]))
}
