import { deepEqual, equal, rejects } from 'node:assert/strict'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { jetstreamManager } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { type Link, openLink } from '../../../../test/helpers/nats-link.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'
import { range } from '../items.ts'
import { describeNats } from './nats.ts'

/** Multiplies. The product 10 is noted in `file`, and waits until `file.end` exists. */
async function scale(item: number, factor: number, file: string): Promise<number> {
  const fs = await import('node:fs')
  if (factor === 0) throw new Error('no factor')
  if (item * factor !== 10) return item * factor
  fs.appendFileSync(file, 'started\n')
  while (!fs.existsSync(`${file}.end`)) await new Promise((resolve) => setTimeout(resolve, 10))
  return 10
}

/** Stops the clock, so that each task counts as short even on a busy machine. */
function keepTasksShort(): Disposable {
  const now = performance.now()
  performance.now = () => now
  return { [Symbol.dispose]: () => void Reflect.deleteProperty(performance, 'now') }
}

/** Lets the time expire for which a task counts as short. */
const makeTaskLong = () => delay(1100)

describeNats('queue.cancel with a running task', function (nats) {
  this.timeout(120_000)
  const folder = freshFolder()
  const file = () => join(folder(), 'task')
  let engines: Engines
  let otherEngines: Engines
  let options: QueueOptions
  let link: Link
  let queue: JetStreamQueue
  /** The same queue, behind `link`. */
  let far: JetStreamQueue
  before(async () => {
    ;[engines, otherEngines] = await Promise.all([Engines.start({ count: 1 }), Engines.start({ count: 1 })])
  })
  after(() => Promise.all([engines.close(), otherEngines.close()]))
  beforeEach(async () => {
    options = nats().createQueueOptions({ ackWait: 600_000 })
    link = await openLink(nats().address)
    queue = await JetStreamQueue.open(options)
    far = await JetStreamQueue.open({ ...options, servers: link.servers })
  })
  afterEach(() => Promise.all([queue.close(), far.close()]).finally(() => link[Symbol.dispose]()))

  const withFactor = (factor: number) => ({ id: 'a', args: [factor, file()] as [number, string] })
  const submit = (factor: number, items = [1, 2, 3]) => queue.submit(scale, items, withFactor(factor))
  const readResults = () => queue.results('a').toArray()
  const untilStarted = () => until(() => existsSync(file()))
  const endTask = () => writeFileSync(`${file()}.end`, '')
  const assertOneStart = () => equal(readFileSync(file(), 'utf8'), 'started\n')

  /** Starts a worker. Returns a function that stops it, and resolves when it holds no task. */
  function startWorker(grace = 600_000): () => Promise<void> {
    const controller = new AbortController()
    const serving = far.serve(engines, { signal: controller.signal, grace })
    return () => {
      controller.abort()
      return serving
    }
  }

  /** Cancels a batch while its first task runs. Returns a function that stops the worker. */
  async function cancelRunning(grace?: number): Promise<() => Promise<void>> {
    const stop = startWorker(grace)
    await submit(10)
    await untilStarted()
    equal(await queue.cancel('a'), 3)
    return stop
  }

  async function untilUnacknowledged(count: number): Promise<void> {
    await using client = await connect({ servers: nats().address, timeout: 60_000 })
    const { consumers } = await jetstreamManager(client, { timeout: 60_000 })
    const getInfo = () => consumers.info(`czmq-${options.name}-tasks`, 'engines')
    await until(async () => (await getInfo()).num_ack_pending === count, { interval: 20 })
  }

  it('counts the task, and keeps its result if nothing replaces it', async () => {
    const stopped = (await cancelRunning())()
    await makeTaskLong()
    endTask()
    await stopped
    await rejects(submit(1000), /item 0 is different/)
    void queue.serve(engines)
    deepEqual(await queue.map(scale, [1, 2, 3], withFactor(10)).toArray(), [10, 20, 30])
    assertOneStart()
  })

  for (const worker of ['hangs', 'has stopped'])
    it(`lets a reader end if the worker ${worker}`, async () => {
      const stop = await cancelRunning(0)
      if (worker === 'has stopped') await stop()
      await rejects(readResults(), { code: 'ERR_CZMQ_NO_RESULT' })
    })

  it('lets a restarted worker run the next batch instead of the task', async () => {
    await (await cancelRunning(0))()
    void queue.serve(otherEngines)
    deepEqual(await queue.map((item: number) => item, [1], { id: 'next' }).toArray(), [1])
    assertOneStart()
  })

  it('accepts other args after the worker has stopped', async () => {
    await (await cancelRunning(0))()
    await submit(1000)
    void queue.serve(otherEngines)
    deepEqual(await readResults(), [1000, 2000, 3000])
    assertOneStart()
  })

  const corrections: Record<string, [() => Promise<unknown>, number[]]> = {
    args: [() => submit(1000), [1000, 2000, 3000]],
    'the running item': [() => submit(10, [7, 2, 3]), [70, 20, 30]],
    'the later items': [() => submit(10, [1, 5, 6]), [10, 50, 60]],
    'the function': [
      () =>
        queue.submit((item: number, factor: number, _: string) => item + factor, [1, 2, 3], withFactor(10)),
      [11, 12, 13],
    ],
    'the timeout': [
      () => queue.submit(scale, [1, 2, 3], { ...withFactor(10), timeout: 600_000 }),
      [10, 20, 30],
    ],
  }
  for (const [name, [correct, expected]] of Object.entries(corrections))
    for (const length of ['short', 'long'])
      it(`mixes no results if a run corrects ${name} during a ${length} task`, async () => {
        using _clock = length === 'short' ? keepTasksShort() : null
        const stopped = (await cancelRunning())()
        await correct()
        if (length === 'long') await makeTaskLong()
        endTask()
        await stopped
        void queue.serve(engines)
        deepEqual(await readResults(), expected)
        assertOneStart()
      })

  it('mixes no results if the same worker goes on', async () => {
    await cancelRunning()
    await submit(1000)
    endTask()
    deepEqual(await readResults(), [1000, 2000, 3000])
  })

  for (const [outcome, factor, expected] of [
    ['result', 7, '7'],
    ['error', 0, 'no factor'],
  ] as const)
    it(`keeps the ${outcome} of a replacement that has ended first`, async () => {
      const stop = startWorker()
      await submit(10, [1])
      await untilStarted()
      const stopped = stop()
      await queue.cancel('a')
      void queue.serve(otherEngines)
      const describe = (results: Promise<unknown>) =>
        results.then(String, ({ message }) => /no factor/.exec(message)?.[0])
      equal(await describe(queue.map(scale, [1], withFactor(factor)).toArray()), expected)
      endTask()
      await stopped
      equal(await describe(readResults()), expected)
      await untilUnacknowledged(0)
    })

  it('discards the result of a long task that reached its worker only after it was replaced', async () => {
    await submit(10)
    const stop = startWorker()
    link.gate = (async () => {
      await untilUnacknowledged(1)
      await queue.cancel('a')
      await submit(1000)
    })()
    await link.gate
    await untilStarted()
    const stopped = stop()
    await makeTaskLong()
    endTask()
    await stopped
    void queue.serve(engines)
    deepEqual(await readResults(), [1000, 2000, 3000])
  })

  /** Counts the requests behind `link` by their kind, except pulls and acknowledgements. */
  function countRequests(): Record<string, number> {
    const counts: Record<string, number> = {}
    for (const subject of link.subjects.filter((each) => !/\.ACK\.|\.NEXT\./.test(each))) {
      const kind = subject.replace(options.name, 'NAME').replace(/\.a\.\d+$/, '')
      counts[kind] = (counts[kind] ?? 0) + 1
    }
    return counts
  }

  it('costs short tasks no request beyond their two records', async () => {
    using _clock = keepTasksShort()
    link.subjects.length = 0
    const stop = startWorker()
    await queue.map(scale, range(50), withFactor(3)).toArray()
    await stop()
    deepEqual(countRequests(), { 'czmq.NAME.result': 100 })
  })

  it('costs a long task one request', async () => {
    link.subjects.length = 0
    const stop = startWorker()
    await submit(10, [1])
    await untilStarted()
    await makeTaskLong()
    endTask()
    await stop()
    deepEqual(countRequests(), { 'czmq.NAME.result': 2, '$JS.API.STREAM.MSG.GET.czmq-NAME-sizes': 1 })
  })
})
