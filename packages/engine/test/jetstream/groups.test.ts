// What only groups do. short-tasks.long.test.ts tests the promises that hold with and without them.

import { deepEqual, equal, ok, rejects } from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, type NatsConnection } from '@nats-io/transport-node'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines, python } from '../../src/index.ts'
import { CANCEL_CHECK_INTERVAL_MS } from '../../src/jetstream/grouper.ts'
import { JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'
import { range } from '../items.ts'
import { FedMap, GROUP, type Item, toValues, work } from './fed-map.ts'
import { describeNats, Nats } from './nats.ts'

const mode = 'with groups'
const pythonWork = python<typeof work>(`
import time
def work(item, log):
    with open(log, 'a') as file:
        file.write(f"{item['n']}\\n")
    if item.get('does') == 'is slow':
        time.sleep(0.12)
    if item.get('does') == 'throws':
        raise ValueError('no')
    return {'n': item['n']}`)

function append({ n, does }: Item, list: number[]): unknown {
  if (does === 'appends') list.push(n)
  return { n, length: list.length }
}
const pythonAppend = python<typeof append>(`
def append(item, numbers):
    if item.get('does') == 'appends':
        numbers.append(item['n'])
    return {'n': item['n'], 'length': len(numbers)}`)

/** Sets `performance.now()` ahead until the result is disposed of. */
function advanceClock(milliseconds: number): Disposable {
  const now = performance.now.bind(performance)
  performance.now = () => now() + milliseconds
  return { [Symbol.dispose]: () => void Reflect.deleteProperty(performance, 'now') }
}

describeNats('groups of short tasks', function (nats) {
  this.timeout(180_000)
  const folder = freshFolder()
  const log = () => join(folder(), 'log')
  let engines: Engines
  let place: QueueOptions
  let queue: JetStreamQueue
  let client: NatsConnection
  let subjects: string[]
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())
  beforeEach(async () => {
    place = nats().createQueueOptions()
    queue = await JetStreamQueue.open(place)
    client = await connect({ servers: nats().address, timeout: 60_000 })
    subjects = []
    client.subscribe(`czmq.${place.name}.task.>`, {
      callback: (_, { subject }) => void subjects.push(subject),
    })
    await client.flush()
  })
  afterEach(() => Promise.all([queue.close(), client.close()]))

  /** Resolves to whether any group has been submitted. */
  async function hasGroups(): Promise<boolean> {
    await client.flush()
    return subjects.some((subject) => /\.-\d+$/.test(subject))
  }

  for (const language of ['node', 'python'] as const)
    it(`end after a slow item, whose successors become single tasks, in ${language}`, async () => {
      await using own = await Engines.start({ count: 1, language })
      const serving = queue.serve(own)
      const task = language === 'node' ? work : pythonWork
      await using map = await FedMap.start({ mode, queue, place, log: log(), task })
      map.feed(GROUP, { 0: 'is slow', 1: 'is slow', 5: 'throws' })
      await map.finish()

      deepEqual(await map.findTasks(), { groups: 1, singles: range(GROUP).slice(1) })
      deepEqual(map.runs.toSorted(), range(GROUP).toSorted())
      deepEqual(map.describeFailures(), { 5: 'TaskError' })
      await queue.close()
      await serving
    })

  for (const language of ['node', 'python'] as const)
    it(`give each call its own args, even large ones that only a later call changes, in ${language}`, async () => {
      await using own = await Engines.start({ count: 1, language })
      const serving = queue.serve(own)
      const task = language === 'node' ? append : pythonAppend
      const options = { args: [range(600)] }
      await using map = await FedMap.start({ mode, queue, place, log: log(), task, options })
      map.feed(GROUP, { 3: 'appends' })
      await map.finish()

      const expected = range(GROUP).map((position) => ({
        n: map.start + position,
        length: position === 3 ? 601 : 600,
      }))
      deepEqual(toValues(map.outcomes).slice(map.start), expected)
      equal((await map.findTasks()).groups, 1)
      await queue.close()
      await serving
    })

  it('leave no item over after a cancel', async () => {
    void queue.serve(engines)
    await using map = await FedMap.start({ mode, queue, place, log: log() })
    map.feed(GROUP, { 0: 'waits' })
    await until(() => map.runs.includes(0))
    await queue.cancel('a')
    map.release()
    await map.finish()
    deepEqual(map.runs, [0])
    deepEqual((await map.findTasks()).singles, [])
  })

  it('stop soon after a cancel that has found no task', async () => {
    void queue.serve(engines)
    await using map = await FedMap.start({ mode, queue, place, log: log() })
    await queue.cancel('a')
    using _clock = advanceClock(CANCEL_CHECK_INTERVAL_MS)
    for (const _ of range(10)) {
      map.feed(GROUP)
      await map.read()
    }
    equal(map.describeFailures()[10 * GROUP - 1], 'ERR_CZMQ_NO_RESULT')
  })

  it('keep the order of results before an error that ends the loop', async () => {
    void queue.serve(engines)
    const items: Item[] = range(5000).map((n) => (n === 2500 ? { n, does: 'throws' } : { n }))
    let count = 0
    await rejects(async () => {
      for await (const value of queue.map(work, items, { id: 'a', args: [log()] }))
        equal((value as Item).n, count++)
    }, /item 2500/)
    equal(count, 2500)
    ok(await hasGroups())
  })

  it('carry arrays and marked values, and count each item in the statistics', async () => {
    await using own = await Engines.start({ count: 1 })
    const serving = queue.serve(own)
    const items = range(2000).map((n) => [
      new Float64Array([n]),
      new Map([[n, new Date(n)]]),
      BigInt(n),
      { $: n },
    ])
    deepEqual(await queue.starmap((...all: unknown[]) => all, items, { id: 'a' }).toArray(), items)
    deepEqual(await queue.results('a').toArray(), items)
    ok(await hasGroups())
    deepEqual(
      [...own].map(({ statistics }) => statistics.done),
      [items.length],
    )
    await queue.close()
    await serving
  })

  it('do not form with too few retries', async () => {
    void queue.serve(engines)
    await queue.map((item: number) => item, range(1200), { id: 'a', retries: 1 }).toArray()
    equal(await hasGroups(), false)
  })

  it('are not run by engines with maxTasks', async () => {
    const stop = new AbortController()
    const first = queue.serve(engines, { signal: stop.signal })
    await using map = await FedMap.start({ mode, queue, place, log: log() })
    stop.abort()
    await first

    await using limited = await Engines.start({ count: 1, maxTasks: 1000 })
    const serving = queue.serve(limited)
    map.feed(GROUP)
    await map.finish()
    deepEqual(await map.findTasks(), { groups: 1, singles: range(GROUP) })
    deepEqual(map.runs.toSorted(), range(GROUP).toSorted())
    await queue.close()
    await serving
  })

  it('are replaced by the run of a user who may not write results', async () => {
    const settings = join(folder(), 'nats.conf')
    const limitedUser =
      '{ user: limited, password: secret, permissions: { publish: { deny: "czmq.*.result.>" } } }'
    writeFileSync(settings, `authorization { users: [{ user: full, password: secret }, ${limitedUser}] }`)
    await using server = await Nats.make('-js', '-c', settings)
    const full = server.createQueueOptions({ user: 'full', pass: 'secret' })
    await using worker = await JetStreamQueue.open(full)
    await using first = await JetStreamQueue.open({ ...full, user: 'limited' })
    await using second = await JetStreamQueue.open({ ...full, user: 'limited' })

    const stop = new AbortController()
    const serving = worker.serve(engines, { signal: stop.signal })
    await using map = await FedMap.start({ mode, queue: first, place: full, log: log() })
    stop.abort()
    await serving
    map.feed(GROUP)
    await until(async () => (await map.findTasks()).groups === 1)
    await first.close()

    await second.submit(() => 'corrected', map.items, { id: 'a', args: [log()] })
    void worker.serve(engines)
    const expected = [...toValues(map.outcomes), ...range(GROUP).map(() => 'corrected')]
    deepEqual(await second.results('a').toArray(), expected)
    deepEqual(map.runs, [])
  })
})
