import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import {
  type CallLogEntry,
  CODES,
  call,
  callLog,
  Echo,
  invoke,
  METRICS,
  ping,
  prometheusText,
  RemoteError,
} from '../../src/index.ts'
import { forceTimeout, useFixtures } from '../helpers/fixtures.ts'

describe('daemon metrics and logs', () => {
  const { daemon: start, context } = useFixtures()

  it('record the number, outcome and duration of calls for each method', async () => {
    const { promise, resolve } = Promise.withResolvers<string>()
    const daemon = await start({ metrics: true })
    daemon.provide('com.foo.stock', {
      price: (symbol: string) => (symbol === '?' ? null : fail()),
      wait: () => promise,
    })
    function fail(): never {
      throw new RemoteError('none', { code: 1404 })
    }
    const com = context()
    const stock = com.connect<{ price(symbol: string): unknown; wait(): string }>(
      daemon.address,
      'com.foo.stock',
    )
    await stock.price('?')
    await stock.price('?')
    await assert.rejects(async () => stock.price('"'))
    for (const made of ['up', 'by', 'callers']) await assert.rejects(invoke(stock, made), { code: 2 })
    const waiting = stock.wait()
    await until(() => daemon.metrics().some((each) => each.inFlight === 1))
    const of = (name: string): unknown => {
      const found = daemon.metrics().find((each) => each.method === name)
      return (
        found && [found.calls, found.errors, found.inFlight, found.buckets.reduce((sum, each) => sum + each)]
      )
    }
    assert.deepEqual(of('price'), [3, { 1: 1 }, 0, 3])
    assert.deepEqual(of('wait'), [0, {}, 1, 0])
    assert.deepEqual(of(''), [3, { 2: 3 }, 0, 3])
    resolve('done')
    await waiting
    const read = await com.connect<{ read(): object[] }>(daemon.address, METRICS).read()
    assert.equal(read.length, daemon.metrics().length)
    const text = prometheusText([{ service: '/a"b\\', methods: daemon.metrics() }])
    assert.match(
      text,
      /^czmq_remote_calls_total\{service="\/a\\"b\\\\",interface="com\.foo\.stock",method="price"\} 3$/m,
    )
    assert.match(text, /^czmq_remote_errors_total\{.*method="price",code="1"\} 1$/m)
    assert.match(text, /^czmq_remote_call_seconds_bucket\{.*method="price",le="\+Inf"\} 3$/m)
    assert.deepEqual((await start()).metrics(), [])
  })

  it('include each call and its correlation id if callLog is installed', async () => {
    const entries: CallLogEntry[] = []
    const daemon = await start()
    daemon.use(callLog((entry) => entries.push(entry)))
    const echo = context().connect<Echo>(daemon.address, 'org.czmq.echo')
    daemon.provide(new Echo())
    const { correlationId } = await echo.who()
    await assert.rejects(echo.fault() as unknown as Promise<void>)
    assert.deepEqual(
      entries.map((each) => [each.interface, each.method, each.error]),
      [
        ['org.czmq.echo', 'who', undefined],
        ['org.czmq.echo', 'fault', 'TypeError: this is a fault'],
      ],
    )
    assert.equal(entries[0]?.correlationId, correlationId)
  })

  it('count a call that runs past its timeout once, as failed, before its method returns', async () => {
    const gate = Promise.withResolvers<void>()
    const daemon = await start({ metrics: true })
    daemon.provide('com.foo.stock', { wait: () => gate.promise })
    const stock = context().connect<{ wait(): void }>(daemon.address, 'com.foo.stock')
    const read = () => daemon.metrics().find(({ method }) => method === 'wait')

    await forceTimeout(
      (timeout) => call(stock, { timeout }).wait(),
      () => (read()?.inFlight ?? 0) > 0,
    )
    // On a busy machine, several attempts may arrive
    await ping(stock)
    await until(() => (read()?.errors[CODES.TIMEOUT] ?? 0) >= (read()?.inFlight ?? 1))
    const before = read()
    gate.resolve()
    await until(() => read()?.inFlight === 0)
    assert.deepEqual(read(), { ...before, inFlight: 0 })
  })
})
