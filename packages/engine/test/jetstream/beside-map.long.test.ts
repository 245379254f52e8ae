import { ok } from 'node:assert/strict'
import { Engines } from '../../src/index.ts'
import { describeNats } from './nats.ts'

/** Longer than a queue's task waits for an engine. */
const ITEM_MS = 1500
const MAX_ITEMS = 30

const block = (ms: number) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)

describeNats('a worker beside a map with slow items', (nats) => {
  it('gets its turn, although its task keeps returning to the queue', async function () {
    this.timeout(180_000)
    await using engines = await Engines.start({ count: 1 })
    await using queue = await nats().open({ ackWait: 3000, timeout: 60_000 })
    void queue.serve(engines)

    let task: Promise<unknown> | undefined
    let hasRun = false
    for await (const _ of engines.map(block, Array(MAX_ITEMS).fill(ITEM_MS))) {
      task ??= queue
        .map(block, [0], { id: 'a' })
        .toArray()
        .then(() => (hasRun = true))
      if (hasRun) break
    }
    ok(hasRun, 'The task has not run before the end of the map')
    await task
  })
})
