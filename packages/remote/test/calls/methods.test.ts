import assert from 'node:assert/strict'
import { networkInterfaces } from 'node:os'
import { mock } from 'node:test'
import { inspect } from 'node:util'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  assign,
  batch,
  batchSettled,
  Cancelled,
  type Context,
  call,
  type Daemon,
  Gone,
  introspect,
  invoke,
  MethodNotFound,
  oneway,
  ping,
  type Remote,
  RemoteError,
  release,
} from '../../src/index.ts'
import { forceTimeout, useFixtures } from '../helpers/fixtures.ts'
import { Stock, stockEvents } from '../helpers/stock.ts'

interface Untyped {
  [name: string]: (...args: unknown[]) => unknown
}

/** Makes `inproc://` names unique, because a name stays in use for a moment after its socket has closed. */
let inprocs = 0

for (const transport of ['tcp://127.0.0.1:*', 'inproc://calls'] as const) {
  describe(`calls over ${transport.slice(0, transport.indexOf(':'))}`, () => {
    const { daemon: start, context } = useFixtures()
    let daemon: Daemon
    let com: Context
    let stock: Remote<Stock>

    beforeEach(async () => {
      stockEvents.length = 0
      daemon = await start({ address: transport.replace('calls', () => `calls-${++inprocs}`) })
      daemon.provide(Stock)
      com = context()
      stock = com.connect<Stock>(daemon.address, 'com.foo.stock')
    })

    it('resolve to the return value of the method, and apply default arguments', async () => {
      assert.equal(await stock.price('ZMQ'), 'ZMQ in EUR')
      assert.equal(await stock.price('ZMQ', 'USD'), 'ZMQ in USD')
    })

    if (transport.startsWith('tcp'))
      it('run in order when 10,000 calls are in flight', async () => {
        const patient = call(stock, { timeout: 60_000 })
        const counts = await Promise.all(Array.from({ length: 10_000 }, () => patient.count()))
        assert.deepEqual(
          counts,
          Array.from({ length: 10_000 }, (_, index) => index + 1),
        )
        assert.equal(daemon.statistics.running, 0)
      })

    it('carry any number of attachments', async () => {
      const large = new Uint8Array(1_000_000).map((_, index) => index % 251)
      const floats = Float64Array.of(1.5, -0, Number.NaN)
      const sent = { list: [large, Buffer.from('small'), floats], none: new Uint8Array(0) }
      assert.deepEqual(await stock.echo(sent), sent)
      const many = Array.from({ length: 500 }, (_, index) => Buffer.from(String(index)))
      assert.deepEqual(await stock.echo(many), many)
    })

    it('stream the items of a generator', async () => {
      const seen: number[] = []
      for await (const each of stock.quotes(5000)) seen.push(each)
      assert.deepEqual(
        seen,
        Array.from({ length: 5000 }, (_, index) => index),
      )
      assert.deepEqual(stockEvents, ['quotes ended'])
    })

    it('close the generator when the reader stops early', async () => {
      for await (const each of stock.quotes(Number.POSITIVE_INFINITY)) if (each === 10) break
      await until(() => stockEvents.includes('quotes ended'))
    })

    it('accept streams as arguments', async () => {
      async function* numbers(): AsyncGenerator<number> {
        for (let each = 1; each <= 1000; each++) yield each
      }
      assert.equal(await stock.sum(numbers()), 500_500)
    })

    it('invoke callbacks over the same connection', async () => {
      assert.equal(await stock.subscribe((quote) => quote * 6), 42)
      await assert.rejects(
        async () =>
          stock.subscribe(() => {
            throw new RangeError('thrown in the callback')
          }),
        { type: 'RangeError', message: 'thrown in the callback' },
      )
    })

    it('return objects by reference, and support promise pipelining on them', async () => {
      assert.equal(await stock.order('A').total(), 'total of A')
      const early = stock.order('C')
      for (let each = 0; each < 130; each++) assert.equal(await early.total(), 'total of C')
      const order = await stock.order('B')
      assert.equal(await order.total(), 'total of B')
      assert.equal(await stock.isOwn(order), true)
      await assert.rejects(async () => (order as unknown as Untyped).secret?.(), MethodNotFound)
      release(order)
      await assert.rejects(async () => order.total(), Gone)
    })

    it('reject with the type, message, stack, cause, code and data of the remote error', async () => {
      const error: unknown = await stock.fail().then(null, (each: unknown) => each)
      assert(error instanceof RemoteError)
      assert.deepEqual([error.type, error.message, error.code], ['TypeError', 'this is wrong', 1])
      assert(error.cause instanceof RemoteError)
      assert.deepEqual([error.cause.type, error.cause.message], ['RangeError', 'and this is why'])
      assert.match(error.stack ?? '', /thrown remotely:\n.*stock\.ts/s)
      await assert.rejects(async () => stock.reject(), {
        message: 'no such symbol',
        code: 1404,
        data: new Map([['symbol', '?']]),
      })
    })

    it('reject with an error whose stack trace includes the calling function', async () => {
      const asks = async (): Promise<void> => {
        await stock.fail()
      }
      await assert.rejects(asks, ({ stack = '' }: Error) =>
        /^RemoteError: this is wrong\n( +at .*node:internal.*\n)* +at async asks .*\n {2}thrown remotely:\n/s.test(
          stack,
        ),
      )
    })

    it('suggest the closest name for a misspelt method or interface', async () => {
      const loose = stock as unknown as Untyped
      await assert.rejects(async () => loose.prise?.(), {
        name: 'MethodNotFound',
        code: 2,
        message: "Method 'prise' not found in interface com.foo.stock; did you mean 'price'?",
      })
      await assert.rejects(
        async () => com.connect<Untyped>(daemon.address, 'com.foo.stok').price?.('A'),
        /Unsupported interface: com\.foo\.stok; did you mean com\.foo\.stock\?/,
      )
      await assert.rejects(async () => loose.price, {
        message: "'price' of interface com.foo.stock is a method: call it, as price()",
      })
      await assert.rejects(async () => loose.open?.(), /'open' of .* is an attribute/)
    })

    it('cannot reach members that are not exposed', async () => {
      const loose = stock as unknown as Untyped
      for (const name of ['hidden', 'hasOwnProperty', '__defineGetter__', 'a.b', '', '#open'])
        await assert.rejects(
          async () => {
            const member = loose[name]
            if (member === undefined) throw new MethodNotFound('not even asked for')
            return member()
          },
          MethodNotFound,
          name,
        )
      await assert.rejects(invoke(stock, 'toString'), MethodNotFound)
    })

    it('read and set attributes', async () => {
      assert.equal(await stock.open, 1)
      await assign(stock, 'open', 5)
      assert.equal(await stock.open, 5)
      assert.throws(() => Reflect.set(stock, 'open', 6), TypeError)
    })

    it("time out, and abort the method's signal", async () => {
      await ping(stock)
      const isTold = (): boolean => stockEvents.includes('aborted')
      await forceTimeout((timeout) => call(stock, { timeout }).untilAborted(), isTold)
      const left = await call(stock, { timeout: 60_000 }).remaining()
      assert(left > 0 && left <= 60_000)
    })

    it('reject with Timeout if the daemon detects the timeout before the client, even if the method then returns a value', async () => {
      await ping(stock)
      // The client's deadline never passes
      const now = performance.now()
      const clock = mock.method(performance, 'now', () => now)
      try {
        await assert.rejects(async () => call(stock, { timeout: 200 }).untilAborted(), { name: 'Timeout' })
      } finally {
        clock.mock.restore()
      }
    })

    it("can be cancelled, which aborts the method's signal", async () => {
      const stop = new AbortController()
      const running = call(stock, { signal: stop.signal }).untilAborted()
      await ping(stock)
      stop.abort(new Error('no interest'))
      await assert.rejects(
        async () => running,
        (error) => error instanceof Cancelled && (error.cause as Error).message === 'no interest',
      )
      await until(() => stockEvents.includes('aborted'))
      await assert.rejects(async () => call(stock, { signal: stop.signal }).price('A'), Cancelled)
    })

    it('can be one-way', async () => {
      await stock.log('waited for its arrival')
      oneway(stock).log('not waited for')
      await until(() => stockEvents.includes('not waited for'))
      assert.equal(stockEvents[0], 'waited for its arrival')
    })

    it('can be batched in one message', async () => {
      const [a, b, size] = await batch(stock, (each) => [
        each.price('A'),
        each.count(),
        each.echo(Buffer.from('x')),
      ])
      assert.deepEqual([a, b, size], ['A in EUR', 1, Buffer.from('x')])
      await assert.rejects(
        batch(stock, (each) => [each.count(), each.fail(), each.count()]),
        { type: 'TypeError' },
      )
      assert.equal(await stock.count(), 3)
      const settled = await batchSettled(stock, (each) => [each.fail(), each.count()])
      assert.deepEqual([settled[0]?.status, settled[1]], ['rejected', { status: 'fulfilled', value: 4 }])
    })

    it('in a batch return their results in the order in which the batch() callback lists the calls', async () => {
      const list = await batch(stock, (each) => {
        each.count()
        const [a, b] = [each.price('A'), each.price('B')]
        return [b, a, b]
      })
      assert.deepEqual(list, ['B in EUR', 'A in EUR', 'B in EUR'])
      const settled = await batchSettled(stock, (each) => {
        each.count()
        const failed = each.fail()
        return [each.price('A'), failed]
      })
      assert.deepEqual(settled[0], { status: 'fulfilled', value: 'A in EUR' })
      assert.deepEqual([settled.length, settled[1]?.status], [2, 'rejected'])
    })

    it("in a batch are not sent unless the batch() callback returns an array of that batch's calls", async () => {
      const before = await stock.count()
      const others: unknown[] = [undefined, 'text', { result: 1 }, stock.price('A')]
      await batch(stock, (each) => {
        others.push(each.price('A'))
        return []
      })
      for (const other of others)
        await assert.rejects(
          batch(stock, (each) => [each.count(), other as never]),
          TypeError,
        )
      await assert.rejects(
        batch(stock, (each) => each.count() as never),
        TypeError,
      )
      assert.equal(await stock.count(), before + 1)
    })

    it('support introspection', async () => {
      const { name, methods, attributes } = await introspect(stock)
      assert.equal(name, 'com.foo.stock')
      assert.deepEqual(attributes, ['open'])
      assert.deepEqual(methods.price?.required_arguments, ['symbol'])
      assert.deepEqual(methods.price?.optional_arguments, ['currency'])
      assert.deepEqual([methods.price?.idempotent, methods.log?.oneway], [true, true])
    })

    it('are made through a proxy that is not thenable and supports JSON.stringify() and inspect()', async () => {
      assert.equal(await Promise.resolve(stock), stock)
      assert.equal(JSON.stringify({ stock }), '{"stock":{}}')
      assert.equal(inspect(stock), `Remote { com.foo.stock at ${daemon.address} }`)
    })
  })
}

describe('calls over ipc', () => {
  const { daemon: start, context } = useFixtures()

  it('return results and carry large buffers', async () => {
    const daemon = await start({ address: 'ipc://*' })
    daemon.provide(Stock)
    const stock = context().connect<Stock>(daemon.address, 'com.foo.stock')
    assert.deepEqual([await stock.price('ZMQ'), await stock.count()], ['ZMQ in EUR', 1])
    assert.deepEqual(await stock.echo(Buffer.alloc(2_000_000, 7)), Buffer.alloc(2_000_000, 7))
  })
})

describe('calls over IPv6', () => {
  const { daemon: start, context } = useFixtures()

  it('work with a daemon that listens on both IPv4 and IPv6', async function () {
    const { lo = [] } = networkInterfaces()
    if (!lo.some((each) => each.family === 'IPv6')) return skipWithout(this, 'IPv6')
    const daemon = await start({ address: ['tcp://127.0.0.1:*', 'tcp://[::1]:*'] })
    daemon.provide('com.foo.adder', { add: (a: number, b: number) => a + b })
    const [four = '', six = ''] = daemon.addresses
    assert.match(four, /^tcp:\/\/127\.0\.0\.1:\d+$/)
    assert.match(six, /^tcp:\/\/\[::1\]:\d+$/)
    for (const each of [four, six])
      for (const version of ['1.0', '2.0'] as const) {
        const adder = context().connect<{ add(a: number, b: number): number }>(each, 'com.foo.adder', {
          version,
        })
        assert.equal(await adder.add(1, 2), 3)
      }
  })
})
