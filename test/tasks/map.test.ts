import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { Bed, echo, Gate, Numbers, type RawWorker, range } from './bed.ts'

describePatched('Dispatcher.map', () => {
  it('yields results as they arrive without ordered', async () => {
    await using bed = new Bed<number, number>()
    const gate = new Gate<number>()
    bed.serve((n, context) => (n === 0 ? gate.handler(n, context) : n), { concurrency: 2 })
    const seen: number[] = []
    for await (const n of bed.tasks.map(range(50), { ordered: false })) if (seen.push(n) === 49) gate.open()
    assert.deepEqual(seen, [...range(50).slice(1), 0])
  })

  it('takes few items ahead of a reader that pauses, and closes the input when the loop is left', async () => {
    await using bed = new Bed<number, number>()
    const input = new Numbers()
    bed.serve(echo)
    for await (const n of bed.tasks.map(input)) {
      if (n < 20_000) continue
      // Each of these calls waits behind all tasks that the map has taken
      for (const _ of range(20)) await bed.tasks.run(0)
      assert.ok(input.taken < 30_000, `${input.taken} items were taken`)
      break
    }
    await until(() => input.isClosed)
  })

  it('keeps a worker busy while forty others are stuck with large batches', async () => {
    await using bed = new Bed<number, number>()
    const stopAtLargeBatch = async (raw: RawWorker): Promise<void> => {
      for (;;) {
        const { id, tasks } = await raw.receive()
        if (tasks.length > 700) return
        await raw.socket.sendJson({ id, results: tasks, time: 0 })
      }
    }
    let count = 0
    const read = async (): Promise<void> => {
      for await (const _ of bed.tasks.map(new Numbers(), { ordered: false })) count++
    }
    const reading = assert.rejects(read(), { code: 'EAGAIN' })

    await Promise.all(range(40).map(() => stopAtLargeBatch(bed.connectRaw())))
    const before = count
    bed.serve(echo)
    await until(() => count > before + 10_000)
    bed.tasks.close()
    await reading
  })

  it('stops behind a slow task at 64 MiB of results, and then continues', async () => {
    await using bed = new Bed<number, unknown>('inproc://large-results')
    const [gate, large] = [new Gate<number>(), Buffer.alloc(8 * 2 ** 20)]
    let count = 0
    const handler: typeof gate.handler = (n, context) => (n === 0 ? gate.handler(n, context) : n)
    const enlarge = (): Buffer => {
      count++
      return large
    }
    bed.serve((n, context) => (n > 0 ? enlarge() : handler(n, context)), { concurrency: 2 })
    const results = Array.fromAsync(bed.tasks.map(range(20)), () => null)
    await until(() => count >= 8)
    for (const _ of range(20)) await bed.tasks.run(-1)
    assert.equal(count, 8)
    gate.open()
    assert.equal((await results).length, 20)
  })

  it('returns at once while a result is awaited', async () => {
    await using bed = new Bed()
    const results = bed.tasks.map([1, 2]).settled()
    const waiting = [results.next(), results.next()]
    await results.return?.()
    assert.deepEqual(
      (await Promise.all(waiting)).map(({ done }) => done),
      [true, true],
    )
  })

  it('throws the error of its input after the earlier results', async () => {
    await using bed = new Bed<number, number>()
    bed.serve(echo)
    async function* fail() {
      yield* [1, 2]
      throw new Error('broken input')
    }
    const seen: number[] = []
    await assert.rejects(
      Array.fromAsync(bed.tasks.map(fail()), (n) => seen.push(n)),
      /broken input/,
    )
    assert.deepEqual(seen, [1, 2])
  })

  it('copies an array, chains, and can be read only once', async () => {
    await using bed = new Bed<number, number>()
    bed.serve((n) => n + 1)
    const items = range(500)
    const results = bed.tasks.map(bed.tasks.map(items))
    items.length = 0
    assert.deepEqual(await Array.fromAsync(results), range(502).slice(2))
    assert.throws(() => results.settled(), { code: 'EBUSY' })
  })

  it('reads its input in the async context of the call', async () => {
    await using bed = new Bed()
    const storage = new AsyncLocalStorage<string>()
    bed.serve(echo)
    const items = range(50)
      .values()
      .map(() => storage.getStore())
    const results = await Array.fromAsync(storage.run('mine', () => bed.tasks.map(items)))
    assert.deepEqual(new Set(results), new Set(['mine']))
  })
})
