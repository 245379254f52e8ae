// One table of cases for the input and the loop of all three maps: a dispatcher's, that of engines, and a queue's.

import { deepEqual, equal, rejects } from 'node:assert/strict'
import { Engines } from '../../packages/engine/src/index.ts'
import type { JetStreamQueue } from '../../packages/engine/src/jetstream.ts'
import { describeNats } from '../../packages/engine/test/jetstream/nats.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { Bed, Numbers, range } from '../tasks/bed.ts'

type Items = Iterable<number> | AsyncIterable<number>

/** A map whose task doubles its item. */
interface Subject {
  map(items: Items): AsyncIterable<number> & { toArray(): Promise<number[]> }
  /** What the loop throws for an item that it appends after the last result, if the map cannot run that item. */
  readonly lateItemError?: RegExp
  /** Whether the map withdraws its unfinished tasks when its input throws, instead of waiting for them. */
  readonly withdrawsAtInputError?: true
}

const double = (item: number): number => 2 * item

const CASES: Record<string, (subject: Subject) => Promise<void>> = {
  async 'runs the items that are appended while it reads its input'({ map }) {
    const list = range(3)
    const set = new Set(list)
    const results = [map(list), map(set)]
    list.push(3)
    set.add(3)
    for (const each of results) deepEqual(await each.toArray(), range(4).map(double))
  },

  async 'never ignores an item that its loop appends after the last result'({ map, lateItemError }) {
    const list = [1]
    const seen: number[] = []
    const loop = Array.fromAsync(map(list), (result) => seen.push(result) < 4 && list.push(result))
    await (lateItemError ? rejects(loop, lateItemError) : loop)
    deepEqual(seen, lateItemError ? [2] : [2, 4, 8, 16])
  },

  async 'runs the items that an array had at the call, if the array is refilled'({ map }) {
    const batch = range(20)
    const results = map(batch)
    batch.splice(0, batch.length, ...range(30).reverse())
    deepEqual(await results.toArray(), range(20).map(double))
  },

  async 'runs the items that a Set had at the call, if the Set is emptied'({ map }) {
    const batch = new Set(range(20))
    const results = map(batch)
    batch.clear()
    deepEqual(await results.toArray(), range(20).map(double))
  },

  async 'throws the error of a generator after the earlier results'({ map, withdrawsAtInputError }) {
    const error = new Error('broken input')
    function* generate(): Generator<number> {
      yield* [1, 2]
      throw error
    }
    async function* generateLater(): AsyncGenerator<number> {
      yield* generate()
    }

    for (const input of [generate(), generateLater()]) {
      const seen: number[] = []
      await rejects(
        Array.fromAsync(map(input), (result) => seen.push(result)),
        (thrown) => thrown === error,
      )
      deepEqual(seen, withdrawsAtInputError ? [2, 4].slice(0, seen.length) : [2, 4])
    }
  },

  async 'closes an endless input when its loop is left'({ map }) {
    const input = new Numbers()
    for await (const result of map(input)) if (result === 10) break
    await until(() => input.isClosed)
    const { taken } = input
    deepEqual(await map([1]).toArray(), [2])
    equal(input.taken, taken)
  },

  async 'lets its loop leave while the input waits for an item'({ map }) {
    async function* stall(): AsyncGenerator<number> {
      yield 1
      await new Promise(() => {})
    }
    for await (const result of map(stall())) {
      equal(result, 2)
      break
    }
  },

  async 'refuses a second read'({ map }) {
    const results = map([1, 2])
    deepEqual(await results.toArray(), [2, 4])
    await rejects(async () => results.toArray(), /once/)
    await rejects(async () => Array.fromAsync(results), /once/)
  },
}

function runCases(subject: Subject): void {
  for (const [title, check] of Object.entries(CASES)) it(title, () => check(subject))
}

describePatched('the map of a Dispatcher', () => {
  let bed: Bed<number, number>
  beforeEach(() => {
    bed = new Bed()
    bed.serve(double)
  })
  afterEach(() => bed[Symbol.asyncDispose]())

  runCases({ map: (items) => bed.tasks.map(items) })
})

describe('the maps of @czmq/engine', () => {
  let engines: Engines
  before(async () => {
    engines = await Engines.start({ count: 1 })
  })
  after(() => engines.close())

  describe('on engines', () => runCases({ map: (items) => engines.map(double, items) }))

  describeNats('in a queue', (nats) => {
    let queue: JetStreamQueue
    beforeEach(async () => {
      queue = await nats().open()
      void queue.serve(engines)
    })
    afterEach(() => queue.close())

    runCases({
      map: (items) => queue.map(double, items, { id: crypto.randomUUID(), window: 50 }),
      // A stored batch has a fixed size once its input has ended
      lateItemError: /appended after the batch had been submitted/,
      // It may be that no worker is serving the queue
      withdrawsAtInputError: true,
    })
  })
})
