import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import { until } from '../../../../test/helpers/until.ts'
import { batch, batchSettled, call, current, ping } from '../../src/index.ts'
import { collect, useServe } from '../helpers/serve.ts'

describe('the results of a batch', () => {
  const serve = useServe()

  it('are not changed by later calls', async () => {
    const state = { bytes: Buffer.from([1]), date: new Date(1) }
    const { proxy } = await serve({
      get: async () => state,
      change: () => void [state.bytes.fill(2), state.date.setTime(2)],
    })
    const [before, , after] = await batch(proxy, (each) => [each.get(), each.change(), each.get()])
    assert.deepEqual([before, after], [{ bytes: Buffer.from([1]), date: new Date(1) }, state])
  })

  it('fail one by one if they cannot be sent, and their files are closed', async () => {
    const file = createReadStream(import.meta.filename)
    const { proxy } = await serve({
      bad: (): unknown[] => [Buffer.from('bad'), file, Symbol('bad')],
      bytes: () => Buffer.from('good'),
      items: () => [1, 2].values(),
    })
    const outcomes = await batchSettled(proxy, (each) => [each.items(), each.bad(), each.bytes()])
    const [items, bad, bytes] = outcomes.map((each) =>
      each.status === 'fulfilled' ? each.value : String(each.reason),
    )
    assert.match(bad as string, /A symbol cannot be sent/)
    assert.deepEqual(bytes, Buffer.from('good'))
    await until(() => file.destroyed)
    assert.deepEqual(await collect(items as AsyncIterable<number>), [1, 2])
  })

  it('have one outcome each, even if reading a result throws', async () => {
    const fail = (): never => assert.fail('unreadable')
    const withGetter = Object.defineProperty({}, 'field', { enumerable: true, get: fail })
    let count = 0
    for (const result of [withGetter, new Proxy({}, { ownKeys: fail })]) {
      const { proxy } = await serve({ now: () => result, later: async () => result, add: () => ++count })
      const calls = () => batch(proxy, (each) => [each.now(), each.later(), each.add()])
      await assert.rejects(calls, /unreadable/)
      const outcomes = await batchSettled(proxy, (each) => [each.now(), each.later(), each.add()])
      assert.deepEqual(
        outcomes.map((each) => each.status),
        ['rejected', 'rejected', 'fulfilled'],
      )
    }
    assert.equal(count, 4)
  })

  it('do not stop later calls if they cannot be sent', async () => {
    let count = 0
    const { proxy } = await serve({ bad: (): unknown => Symbol('bad'), add: () => ++count })
    await assert.rejects(
      batch(proxy, (each) => [each.bad(), each.add()]),
      /A symbol cannot be sent/,
    )
    assert.equal(count, 1)
  })

  it('batchSettled skips the calls after a cancellation', async () => {
    const stop = new AbortController()
    let count = 0
    const { proxy } = await serve({
      async wait() {
        stop.abort()
        await once(current().signal, 'abort')
      },
      add: () => ++count,
    })
    const outcomes = batchSettled(call(proxy, { signal: stop.signal }), (each) => [each.wait(), each.add()])
    await assert.rejects(outcomes, { name: 'Cancelled' })
    await ping(proxy)
    assert.equal(await proxy.add(), 1)
  })
})
