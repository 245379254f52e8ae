// stored-groups.json has messages of format 1, as a server has stored them. The batch's items are their own indexes,
// and its function doubles them. Item 70 throws, item 71 returns bytes, and the slow item 80 ends its group.

import { deepEqual, rejects } from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { jetstream } from '@nats-io/jetstream'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { Engines } from '../../src/index.ts'
import type { JetStreamQueue } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { describeNats } from './nats.ts'

type Message = 'task' | 'result' | 'claim' | 'short result'

const FILE = join(import.meta.dirname, 'stored-groups.json')
const SAMPLE = JSON.parse(readFileSync(FILE, 'utf8')) as Record<Message, string>
const GROUPED = range(17).map((offset) => 64 + offset)

const getStoredValue = (item: number) => (item === 71 ? new Uint8Array([7, 1]) : 2 * item)
const describeAsNew = (item: number) => `new ${item}`

describeNats('a queue with groups of format 1', (nats) => {
  let client: NatsConnection
  let engines: Engines
  let queue: JetStreamQueue
  before(async () => {
    client = await connect({ servers: nats().address, timeout: 60_000 })
    engines = await Engines.start({ count: 1 })
    queue = await nats().open({ name: 'jobs' })
    void queue.serve(engines)
  })
  after(() => Promise.all([queue.close(), client.close()]).finally(() => engines.close()))

  /** Stores messages by their subjects, in a batch whose first 63 items have results. */
  async function store(id: string, messages: Record<string, Buffer | string>): Promise<void> {
    await queue.map((item: number) => 2 * item, range(63), { id }).toArray()
    const all = { [`result.${id}.63`]: read('short result'), [`batch.${id}`]: '81', ...messages }
    for (const [subject, data] of Object.entries(all))
      await jetstream(client, { timeout: 60_000 }).publish(`czmq.jobs.${subject}`, data)
  }

  const read = (message: Message) => Buffer.from(SAMPLE[message], 'base64')

  async function expectStoredOutcomes(id: string): Promise<void> {
    const outcomes = await collect(queue.results(id).settled())
    deepEqual(
      outcomes.map((each) => (each.status === 'fulfilled' ? each.value : (each.reason as Error).message)),
      range(81).map((item) => (item === 70 ? 'seventy' : getStoredValue(item))),
    )
  }

  it("reads a group's result, and resumes its batch past a claim", async () => {
    await store('a', { 'result.a.-2': read('result'), 'result.a.-3': read('claim') })
    await expectStoredOutcomes('a')

    await rejects(
      queue.map(describeAsNew, range(130).with(75, 0), { id: 'a' }).toArray(),
      /item 75 is different/,
    )
    const isStored = (item: number) => item < 64 || (GROUPED.includes(item) && item !== 70)
    deepEqual(
      await queue.map(describeAsNew, range(130), { id: 'a' }).toArray(),
      range(130).map((item) => (isStored(item) ? getStoredValue(item) : describeAsNew(item))),
    )
  })

  it('runs a waiting group', async () => {
    // A busy machine can end the group before its slow item, but never before its first
    await store('b', { 'batch.b': '65', 'task.b.-2': read('task') })
    deepEqual(await queue.results('b').toArray(), range(65).map(getStoredValue))
  })

  it('refuses a result in a later format', async () => {
    const later = Buffer.from(
      read('result').toString('latin1').replace('"version":1', '"version":2'),
      'latin1',
    )
    await store('c', { 'result.c.-2': later })
    await rejects(queue.results('c').toArray(), /groups of tasks in format 2.* Update the package/)
  })
})
