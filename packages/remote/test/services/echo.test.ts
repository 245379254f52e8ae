import assert from 'node:assert/strict'
import { call, Demo, Echo, invoke } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('the demo services', () => {
  const { daemon: start, context } = useFixtures()

  it('provide methods that echo, throw, stream, wait and invoke a callback', async () => {
    const { promise: noted, resolve: note } = Promise.withResolvers<string>()
    const { promise: ended, resolve: shutdown } = Promise.withResolvers<void>()
    const daemon = await start()
    daemon.provide(new Echo({ note, shutdown: () => shutdown() }))
    daemon.provide(Demo)
    const com = context()
    const echo = com.connect<Echo>(daemon.address, 'org.czmq.echo')
    assert.deepEqual(await echo.echo(new Map([['a', 1n]])), new Map([['a', 1n]]))
    await assert.rejects(echo.error('oh') as unknown as Promise<void>, { code: 1000, data: { text: 'oh' } })
    await assert.rejects(echo.fault() as unknown as Promise<void>, { type: 'TypeError' })
    await echo.onewaySlow('later')
    assert.equal(await noted, 'later')
    const items: number[] = []
    for await (const each of echo.generator(3, 1)) items.push(each)
    assert.deepEqual(items, [0, 1, 2])
    assert.deepEqual([await echo.nan(), await echo.inf()], [Number.NaN, Number.POSITIVE_INFINITY])
    assert.equal(await echo.callBack((value) => `got ${String(value)}`, 1), 'got 1')
    await assert.rejects(call(echo, { signal: AbortSignal.timeout(20) }).slow(60_000), { name: 'Cancelled' })
    assert.equal(await echo.slow(1), 'finally')
    await echo.shutdown()
    await ended
    const demo = com.connect<Demo>(daemon.address, 'org.pycom.demo', { version: '1.0' })
    assert.deepEqual(await invoke(demo, 'echo', { x: 1, y: [2] }), { x: 1, y: [2] })
    await assert.rejects(invoke(demo, 'throw', { x: 1 }), { code: 1, message: '{"x":1}' })
  })
})
