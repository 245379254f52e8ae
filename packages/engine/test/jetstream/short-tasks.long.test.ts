// The queue's promises must hold whether or not short tasks form groups, so each test runs both ways.

import { deepEqual, equal, match, ok, rejects } from 'node:assert/strict'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Engines } from '../../src/index.ts'
import { type BatchOptions, JetStreamQueue, type QueueOptions } from '../../src/jetstream.ts'
import { collect, range } from '../items.ts'
import { FedMap, GROUP, type Item, MODES, toValues, work } from './fed-map.ts'
import { describeNats } from './nats.ts'
import { Program } from './program.ts'
import { collectWarnings } from './warnings.ts'

const corrected = ({ n }: Item) => ({ n, isCorrected: true })

for (const mode of MODES)
  describeNats(`a map of short tasks ${mode}`, function (nats) {
    this.timeout(180_000)
    collectWarnings()
    const folder = freshFolder()
    const hasGroups = mode === 'with groups'
    let engines: Engines
    let place: QueueOptions
    /** The queue of the map. */
    let queue: JetStreamQueue
    /** The same queue in another program, which also serves it. */
    let other: JetStreamQueue
    let stopWorker: () => Promise<void>
    before(async () => {
      engines = await Engines.start({ count: 1, output: 'ignore' })
    })
    after(() => engines.close())
    beforeEach(async () => {
      place = nats().createQueueOptions({ ackWait: 3000, pingInterval: 60_000 })
      queue = await JetStreamQueue.open(place)
      other = await JetStreamQueue.open(place)
    })
    afterEach(() => Promise.all([queue.close(), other.close()]))

    function serve(): void {
      const stop = new AbortController()
      const serving = other.serve(engines, { signal: stop.signal, grace: 60_000 })
      stopWorker = () => {
        stop.abort()
        return serving
      }
    }

    function start(options: Partial<BatchOptions> = {}): Promise<FedMap> {
      serve()
      return FedMap.start({ mode, queue, place, log: join(folder(), 'log'), options })
    }

    /** Feeds two groups' worth of items, and waits until they are submitted as the mode says. */
    async function submit(map: FedMap, odd?: Record<number, string>): Promise<void> {
      map.feed(2 * GROUP, odd)
      await until(async () => {
        const { singles, groups } = await map.findTasks()
        return hasGroups ? groups === 2 : groups === 0 && singles.length === 2 * GROUP
      })
    }

    const readStored = () => collect(other.results('a').settled())

    it('runs each item once, and gives later readers and runs the same results', async () => {
      await using map = await start()
      await submit(map)
      map.feed(10)
      await map.finish()

      const values = toValues(map.outcomes)
      deepEqual(await other.results('a').toArray(), values)
      deepEqual(await other.map(work, map.items, map.options).toArray(), values)
      deepEqual(await other.map(work, map.items.values(), { ...map.options, window: 7 }).toArray(), values)
      equal(await other.submit(work, map.items, { id: 'a', args: map.options.args }), values.length)
      deepEqual(map.runs.toSorted(), range(2 * GROUP + 10).toSorted())
    })

    it('fails only the items at fault, and runs only those again', async () => {
      await using map = await start()
      await submit(map, { 3: 'throws', 9: 'returns a function', 70: 'returns 2 MB' })
      await map.finish()
      const failures = { 3: 'TaskError', 9: 'TypeError', 70: 'RangeError' }
      deepEqual(map.describeFailures(), failures)
      deepEqual(map.describeFailures(await readStored()), failures)
      equal(map.countRuns(3), 1)

      const resumed = await other.map(corrected, map.items, map.options).toArray()
      deepEqual(
        resumed,
        toValues(map.outcomes).map((value, n) => value ?? corrected({ n })),
      )
      deepEqual(await other.results('a').toArray(), resumed)
    })

    it('fails only the item that exceeds the timeout', async () => {
      await using map = await start({ timeout: 3000 })
      await submit(map, { 20: 'hangs' })
      await map.finish()
      deepEqual(map.describeFailures(), { 20: 'TimeoutError' })
    })

    it('gives an item that kills its engine exactly its attempts, and fails no other', async () => {
      await using map = await start({ retries: 2 })
      await submit(map, { 20: 'kills engine' })
      await map.finish()
      deepEqual(map.describeFailures(), { 20: 'EngineDied' })
      deepEqual(map.describeFailures(await readStored()), { 20: 'EngineDied' })
      equal(map.countRuns(20), 3)
      const outcome = map.outcomes[map.start + 20]
      match(String(outcome?.status === 'rejected' && outcome.reason), /in the last of 3 attempts/)
    })

    it('fails an item that kills its worker, and no other', async () => {
      await using map = await start({ retries: 2 })
      await stopWorker()
      await submit(map, { 20: 'kills worker' })
      await using workers = new AsyncDisposableStack()
      for (const _ of range(4)) workers.use(new Program('worker.ts', nats().address, place.name))
      await map.finish()
      deepEqual(map.describeFailures(), { 20: 'EngineDied' })
      ok(map.countRuns(20) <= 3, `${map.countRuns(20)} runs`)
    })

    it('submits its items again if the server loses them', async () => {
      await using map = await start()
      await stopWorker()
      await submit(map)
      await nats().kill()
      nats().wipe()
      await nats().start()
      serve()
      await map.finish()
      deepEqual(map.describeFailures(), {})
    })

    it('counts the cancelled items, reports them, and runs them when it is resumed', async () => {
      await using map = await start()
      await stopWorker()
      await submit(map)
      equal(await other.cancel('a'), 2 * GROUP)
      await map.finish()
      const missing = Object.fromEntries(range(2 * GROUP).map((position) => [position, 'ERR_CZMQ_NO_RESULT']))
      deepEqual(map.describeFailures(), missing)
      deepEqual(map.describeFailures(await readStored()), missing)
      deepEqual(map.runs, [])

      serve()
      const resumed = await other.map(work, map.items, map.options).toArray()
      deepEqual(await other.results('a').toArray(), resumed)
      deepEqual(map.runs.toSorted(), range(2 * GROUP).toSorted())
    })

    it('replaces the waiting tasks of a program that has ended, and refuses fewer items', async () => {
      await using map = await start()
      await stopWorker()
      await submit(map)
      await queue.close()

      const options = { id: 'a', args: map.options.args }
      await rejects(other.submit(corrected, map.items.slice(0, -10), options), /more items/)
      await other.submit(corrected, map.items, options)
      serve()
      deepEqual(
        (await other.results('a').toArray()).slice(map.start),
        map.items.slice(map.start).map(corrected),
      )
      deepEqual(map.runs, [])
    })

    it('resumes with a corrected function while a task of the earlier run is running', async () => {
      await using map = await start()
      await submit(map, { 0: 'waits' })
      await until(() => map.runs.includes(0))
      await queue.close()

      const resuming = other.map(corrected, map.items, map.options).toArray()
      map.release()
      const resumed = await resuming
      deepEqual(
        resumed.map(({ n }) => n),
        range(map.items.length),
      )
      equal(resumed[map.start]?.isCorrected, undefined)
      deepEqual(await other.results('a').toArray(), resumed)
    })

    it('refuses a run in which one stored item differs', async () => {
      await using map = await start()
      await submit(map)
      await map.finish()
      const changed = map.items.with(map.start + 2, { n: -1 })
      const message = new RegExp(`item ${map.start + 2} is different`)
      await rejects(other.map(work, changed, map.options).toArray(), message)
      await rejects(other.submit(work, changed, { id: 'a', args: map.options.args }), message)
    })

    it('yields the stored results before the error of its source', async () => {
      await using map = await start()
      await submit(map)
      await map.finish()
      function* failing() {
        yield* map.items.slice(0, -10)
        throw new Error('No more input')
      }

      const seen: unknown[] = []
      await rejects(async () => {
        for await (const value of other.map(work, failing(), map.options)) seen.push(value)
      }, /No more input/)
      deepEqual(seen, toValues(map.outcomes).slice(0, -10))
    })

    it('gives two runs at once the same result for each item', async () => {
      await using map = await start()
      const count = 10 * GROUP
      const second = other.map(
        work,
        range(map.start + count).map((n) => ({ n })),
        map.options,
      )
      map.feed(count)
      const [values] = await Promise.all([second.toArray(), map.finish()])
      deepEqual(values, toValues(map.outcomes))
      deepEqual(await other.results('a').toArray(), values)
    })
  })
