import assert from 'node:assert/strict'
import { createHook } from 'node:async_hooks'
import { once } from 'node:events'
import { createReadStream, type ReadStream, writeFileSync } from 'node:fs'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { mock } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { inspect } from 'node:util'
import { Dealer } from 'czmq'
import { freshFolder } from '../../../test/helpers/folder.ts'
import { collectUntil } from '../../../test/helpers/gc.ts'
import { skipWithout } from '../../../test/helpers/skip.ts'
import { until } from '../../../test/helpers/until.ts'
import {
  AccessDenied,
  assign,
  BadRequest,
  Busy,
  batch,
  batchSettled,
  Cancelled,
  type Context,
  call,
  current,
  type Daemon,
  expose,
  Gone,
  introspect,
  invoke,
  MethodNotFound,
  method,
  oneway,
  ping,
  type Remote,
  RemoteError,
  type Rule,
  registerType,
  release,
  ServiceNotAvailable,
  SessionExpired,
  unregisterType,
} from '../src/index.ts'
import { deferred, opened, timedOut } from './helpers/opened.ts'
import { happened, Stock } from './helpers/stock.ts'

interface Untyped {
  [name: string]: (...args: unknown[]) => unknown
}

interface Drawer {
  look(): boolean
}

/** The name of an endpoint inside the process is free again some time after it was closed. */
let inprocs = 0

for (const transport of ['tcp://127.0.0.1:*', 'inproc://calls'] as const) {
  describe(`calls over ${transport.slice(0, transport.indexOf(':'))}`, () => {
    const { daemon: start, context } = opened()
    let daemon: Daemon
    let com: Context
    let stock: Remote<Stock>

    beforeEach(async () => {
      happened.length = 0
      daemon = await start({ address: transport.replace('calls', () => `calls-${++inprocs}`) })
      daemon.provide(Stock)
      com = context()
      stock = com.connect<Stock>(daemon.address, 'com.foo.stock')
    })

    it('answer what the method returns, with defaults for arguments', async () => {
      assert.equal(await stock.price('ZMQ'), 'ZMQ in EUR')
      assert.equal(await stock.price('ZMQ', 'USD'), 'ZMQ in USD')
    })

    if (transport.startsWith('tcp'))
      it('are carried out in their order, 10 000 of them in flight', async () => {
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

    it('stream what a generator yields', async () => {
      const seen: number[] = []
      for await (const each of stock.quotes(5000)) seen.push(each)
      assert.deepEqual(
        seen,
        Array.from({ length: 5000 }, (_, index) => index),
      )
      assert.deepEqual(happened, ['quotes ended'])
    })

    it('end a generator whose reader has left', async () => {
      for await (const each of stock.quotes(Number.POSITIVE_INFINITY)) if (each === 10) break
      await until(() => happened.includes('quotes ended'))
    })

    it('take streams as arguments', async () => {
      async function* numbers(): AsyncGenerator<number> {
        for (let each = 1; each <= 1000; each++) yield each
      }
      assert.equal(await stock.sum(numbers()), 500_500)
    })

    it('call back over the same connection', async () => {
      assert.equal(await stock.subscribe((quote) => quote * 6), 42)
      await assert.rejects(
        async () =>
          stock.subscribe(() => {
            throw new RangeError('thrown in the callback')
          }),
        { type: 'RangeError', message: 'thrown in the callback' },
      )
    })

    it('answer objects by reference, which can be called before they have arrived', async () => {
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

    it('tell of errors: type, message, stack, cause, code and data', async () => {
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

    it('say in the stack of an error who has made the call', async () => {
      const asks = async (): Promise<void> => {
        await stock.fail()
      }
      await assert.rejects(asks, ({ stack = '' }: Error) =>
        /^RemoteError: this is wrong\n( +at .*node:internal.*\n)* +at async asks .*\n {2}thrown remotely:\n/s.test(
          stack,
        ),
      )
    })

    it('name what was probably meant', async () => {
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

    it('reach nothing that is not exposed', async () => {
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

    it('end in time, and the method is told', async () => {
      await ping(stock)
      const isTold = (): boolean => happened.includes('aborted')
      await timedOut((timeout) => call(stock, { timeout }).untilAborted(), isTold)
      const left = await call(stock, { timeout: 60_000 }).remaining()
      assert(left > 0 && left <= 60_000)
    })

    it('fail with Timeout if the daemon notices first, whatever the aborted method returns', async () => {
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

    it('are cancelled, and the method is told', async () => {
      const stop = new AbortController()
      const running = call(stock, { signal: stop.signal }).untilAborted()
      await ping(stock)
      stop.abort(new Error('no interest'))
      await assert.rejects(
        async () => running,
        (error) => error instanceof Cancelled && (error.cause as Error).message === 'no interest',
      )
      await until(() => happened.includes('aborted'))
      await assert.rejects(async () => call(stock, { signal: stop.signal }).price('A'), Cancelled)
    })

    it('go one way', async () => {
      await stock.log('waited for its arrival')
      oneway(stock).log('not waited for')
      await until(() => happened.includes('not waited for'))
      assert.equal(happened[0], 'waited for its arrival')
    })

    it('go many in one message', async () => {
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

    it('answer a batch by the list that it returns, not by the order of its calls', async () => {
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

    it('are not made by a batch that lists something else', async () => {
      const before = await stock.count()
      const others = [undefined, 'text', { result: 1 }, stock.price('A')]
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

    it('introspect', async () => {
      const { name, methods, attributes } = await introspect(stock)
      assert.equal(name, 'com.foo.stock')
      assert.deepEqual(attributes, ['open'])
      assert.deepEqual(methods.price?.required_arguments, ['symbol'])
      assert.deepEqual(methods.price?.optional_arguments, ['currency'])
      assert.deepEqual([methods.price?.idempotent, methods.log?.oneway], [true, true])
    })

    it('are never taken for a promise', async () => {
      assert.equal(await Promise.resolve(stock), stock)
      assert.equal(JSON.stringify({ stock }), '{"stock":{}}')
      assert.equal(inspect(stock), `Remote { com.foo.stock at ${daemon.address} }`)
    })
  })
}

describe('calls over ipc', () => {
  const { daemon: start, context } = opened()

  it('are calls', async () => {
    const daemon = await start({ address: 'ipc://*' })
    daemon.provide(Stock)
    const stock = context().connect<Stock>(daemon.address, 'com.foo.stock')
    assert.deepEqual([await stock.price('ZMQ'), await stock.count()], ['ZMQ in EUR', 1])
    assert.deepEqual(await stock.echo(Buffer.alloc(2_000_000, 7)), Buffer.alloc(2_000_000, 7))
  })
})

describe('calls over IPv6', () => {
  const { daemon: start, context } = opened()

  it('are calls, also where a daemon has addresses of both kinds', async function () {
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

describe('instances', () => {
  const { daemon: start, context } = opened()

  beforeEach(() => {
    happened.length = 0
  })

  it('serve one session, and end with it', async () => {
    const daemon = await start()
    daemon.provide(Stock)
    const [one, other] = [context(), context()].map((each) =>
      each.connect<Stock>(daemon.address, 'com.foo.stock'),
    )
    assert.deepEqual([await one?.count(), await one?.count(), await other?.count()], [1, 2, 1])
  })

  it('of a session are gone with it, which is told once', async () => {
    const address = `inproc://calls-${++inprocs}`
    const [first, com] = [await start({ address }), context()]
    first.provide(Stock)
    const [one, other] = [1, 2].map(() => com.connect<Stock>(address, 'com.foo.stock'))
    assert.deepEqual([await one?.count(), await other?.count()], [1, 2])
    await first.close()
    const second = await start({ address })
    second.provide(Stock)
    await assert.rejects(async () => one?.count(), SessionExpired)
    await assert.rejects(async () => batch(other as Remote<Stock>, (each) => [each.count()]), SessionExpired)
    assert.deepEqual([await one?.count(), await other?.count()], [1, 2])
  })

  it('are disposed of when the client says goodbye', async () => {
    const daemon = await start()
    daemon.provide(Stock)
    const com = context()
    await com.connect<Stock>(daemon.address, 'com.foo.stock').count()
    await com.close()
    await until(() => happened.includes('disposed') && daemon.statistics.sessions === 0)
  })

  it('serve one call', async () => {
    const daemon = await start()
    daemon.provide(Stock, { instance: 'percall' })
    const stock = context().connect<Stock>(daemon.address, 'com.foo.stock')
    assert.deepEqual([await stock.count(), await stock.count()], [1, 1])
    assert.deepEqual(happened, ['disposed', 'disposed'])
  })

  it('serve one call for as long as a stream, or an object by reference, lives on them', async () => {
    class Desk {
      open = true
      @method async *items(): AsyncGenerator<boolean> {
        try {
          for (let each = 0; each < 3; each++) yield this.open
        } finally {
          happened.push(`items ended, open ${this.open}`)
        }
      }
      @method drawer(): { inside: Drawer[] } {
        return { inside: [expose({ look: () => this.open })] }
      }
      @method async strange(): Promise<unknown> {
        return [this.items(), Symbol('x')]
      }
      @method one(): number {
        return 1
      }
      [Symbol.dispose](): void {
        this.open = false
        happened.push('disposed')
      }
    }
    const daemon = await start()
    daemon.provide('com.foo.desk', Desk, { instance: 'percall' })
    const com = context()
    const desk = com.connect<Desk>(daemon.address, 'com.foo.desk')
    const seen: boolean[] = []
    for await (const each of desk.items()) seen.push(each)
    assert.deepEqual(seen, [true, true, true])
    const ended = ['items ended, open true', 'disposed']
    await until(() => happened.length === 2)
    for await (const each of desk.items()) if (each) break
    await until(() => happened.length === 4)
    assert.deepEqual(happened, [...ended, ...ended])
    const [drawer] = ((await desk.drawer()) as unknown as { inside: Remote<Drawer>[] }).inside
    assert.deepEqual([await drawer?.look(), happened.length], [true, 4])
    release(drawer as object)
    await until(() => happened.length === 5)
    await assert.rejects(async () => desk.strange(), { type: 'TypeError' })
    assert.equal(happened.length, 6)
    oneway(desk).items()
    await until(() => happened.length === 7)
    assert.deepEqual(await batch(desk, (each) => [each.one(), each.one()]), [1, 1])
    assert.equal(happened.length, 9)
    assert.deepEqual(await (await desk.items()).next(), { value: true, done: false })
    await com.close()
    await until(() => happened.length === 11)
  })

  it('serve one call, whose caller is told when they cannot be disposed of, whatever it has answered', async () => {
    class Transaction {
      @method number(): number {
        return 1
      }
      @method object(): object {
        return { list: [{ map: new Map([[1, { a: 1 }]]) }] }
      }
      async [Symbol.asyncDispose](): Promise<void> {
        throw new RemoteError('the commit has failed')
      }
    }
    const daemon = await start()
    daemon.provide('com.foo.transaction', Transaction, { instance: 'percall' })
    const transaction = context().connect<Transaction>(daemon.address, 'com.foo.transaction')
    await assert.rejects(async () => transaction.number(), /the commit has failed/)
    await assert.rejects(async () => transaction.object(), /the commit has failed/)
  })

  it('serve all, and are disposed of with the daemon', async () => {
    const daemon = await start()
    daemon.provide(Stock, { instance: 'single' })
    const counts = []
    for (const each of [context(), context()])
      counts.push(await each.connect<Stock>(daemon.address, 'com.foo.stock').count())
    assert.deepEqual(counts, [1, 2])
    await daemon.close()
    assert.deepEqual(happened, ['disposed'])
  })
})

describe('plain objects', () => {
  const { daemon: start, context } = opened()

  it('are called by position or by name, checked where arguments are declared', async () => {
    const daemon = await start()
    const add = (a: number, b: number): number => a + b
    daemon.provide('com.foo.adder', { add, _hidden: () => 0 }, { methods: { add: { args: ['a', 'b'] } } })
    const adder = context().connect<{ add: typeof add; _hidden: unknown }>(daemon.address, 'com.foo.adder')
    assert.equal(await adder.add(1, 2), 3)
    const loose = adder as unknown as Untyped
    await assert.rejects(async () => loose.add?.(1), {
      code: 4,
      message: "Method 'add' takes 2 arguments, got 1",
    })
    assert.equal(loose._hidden, undefined)
  })

  it('refuse what exposes nothing, bad names, and the same name twice', async () => {
    const daemon = await start()
    assert.throws(() => daemon.provide('com.foo.nothing', { value: 1 }), /no functions to expose/)
    assert.throws(() => daemon.provide('com foo', { run: () => 1 }), /not a valid interface name/)
    assert.throws(
      () => daemon.provide('com.foo.x', Object.fromEntries([['then', () => 1]])),
      /cannot be exposed/,
    )
    daemon.provide('com.foo.x', { run: () => 1 })
    assert.throws(() => daemon.provide('com.foo.x', { run: () => 1 }), /provided already/)
    class Bare {}
    assert.throws(() => daemon.provide(Bare), /exposes nothing/)
    assert.throws(() => daemon.provide('com.foo.bare', new Bare()), /An instance of Bare exposes nothing/)
  })

  it('travel by reference when they are exposed', async () => {
    const daemon = await start()
    const counter = (): { next: () => number } => {
      let count = 0
      return expose({ next: () => ++count })
    }
    daemon.provide('com.foo.counters', { counter })
    const counters = context().connect<{ counter: typeof counter }>(daemon.address, 'com.foo.counters')
    const one = await counters.counter()
    assert.deepEqual([await one.next(), await one.next()], [1, 2])
  })
})

describe('the context of a call', () => {
  const { daemon: start, context } = opened()

  it('has the session, annotations, and the id of all calls that belong together', async () => {
    const daemon = await start()
    const com = context()
    daemon.provide('com.foo.inner', { id: () => current().correlationId, left: () => current().remaining })
    const inner = com.connect<{ id(): string; left(): number }>(daemon.address, 'com.foo.inner')
    daemon.provide('com.foo.outer', {
      ids: async () => [current().correlationId, await inner.id()],
      left: () => inner.left(),
      note: (_: Buffer) => current().annotations.note,
      mark: async (mark: string) => {
        Object.assign(current().reply.annotations, { mark, bytes: Buffer.from(mark) })
        if (mark === 'fail') throw new RemoteError('no')
        return 'marked'
      },
      visits: () => {
        const { session } = current()
        session.set('visits', ((session.get('visits') as number | undefined) ?? 0) + 1)
        return session.get('visits')
      },
    })
    const outer = context().connect<{
      ids(): string[]
      left(): number
      note(bytes?: Buffer): unknown
      mark(mark: string): Promise<string>
      visits(): number
    }>(daemon.address, 'com.foo.outer')
    const [own, nested] = await outer.ids()
    assert.equal(own, nested)
    // Less than a call of its own would have
    assert((await call(outer, { timeout: 60_000 }).left()) <= 60_000)
    assert.deepEqual(await call(outer, { annotations: { note: [1n] } }).note(), [1n])
    const bytes = { annotations: { note: [Buffer.from('note')] } }
    assert.deepEqual(await call(outer, bytes).note(Buffer.from('x')), [Buffer.from('note')])
    assert.deepEqual(await batch(call(outer, bytes), (each) => [each.note(Buffer.from('x'))]), [
      [Buffer.from('note')],
    ])
    const told: unknown[] = []
    const annotated = call(outer, { annotated: (annotations) => told.push({ ...annotations }) })
    assert.equal(await annotated.mark('first'), 'marked')
    await assert.rejects(async () => annotated.mark('fail'), /no/)
    assert.equal(await outer.mark('unheard'), 'marked')
    assert.deepEqual(told, [
      { mark: 'first', bytes: Buffer.from('first') },
      { mark: 'fail', bytes: Buffer.from('fail') },
    ])
    assert.deepEqual([await outer.visits(), await outer.visits()], [1, 2])
    assert.throws(() => current(), /only be used during a remote call/)
  })

  it('cancels nested calls', async () => {
    const daemon = await start()
    happened.length = 0
    daemon.provide(Stock)
    const com = context()
    const stock = com.connect<Stock>(daemon.address, 'com.foo.stock')
    daemon.provide('com.foo.outer', { run: () => stock.untilAborted() })
    const outer = context().connect<{ run(): Promise<string> }>(daemon.address, 'com.foo.outer')
    await Promise.all([ping(stock), ping(outer)])
    await timedOut(
      (timeout) => call(outer, { timeout }).run(),
      () => happened.includes('aborted'),
    )
  })

  it('releases what is tracked when the session ends', async () => {
    const daemon = await start()
    const released = deferred()
    daemon.provide('com.foo.tracker', { track: () => current().track({ close: released.resolve }) })
    const com = context()
    await com.connect<{ track(): void }>(daemon.address, 'com.foo.tracker').track()
    await com.close()
    await released.promise
  })

  it('ends the session of its caller, who begins anew', async () => {
    const daemon = await start()
    const ended: string[] = []
    class Account {
      calls = 0

      @method count(): number {
        const { session } = current()
        session.set('calls', ++this.calls)
        return session.size
      }

      @method logout(): number {
        current().track({ close: () => ended.push('tracked') })
        current().endSession()
        return current().session.size + ++this.calls
      }

      [Symbol.dispose](): void {
        ended.push(`after ${this.calls} calls`)
      }
    }
    daemon.provide('com.foo.account', Account, { instance: 'session' })
    for (const version of ['2.0', '1.0'] as const) {
      const [ada, bob] = [1, 2].map(() =>
        context().connect<Account>(daemon.address, 'com.foo.account', { version }),
      )
      for (const each of [ada, bob]) assert.equal(await each?.count(), 1)
      assert.deepEqual([await ada?.logout(), await ada?.count(), await ada?.logout()], [2, 1, 2])
      assert.equal(await bob?.logout(), 2)
      assert.deepEqual(ended.splice(0), Array(3).fill(['tracked', 'after 2 calls']).flat())
    }
  })
})

describe('hooks', () => {
  const { daemon: start, context } = opened()

  it('are around calls on both sides, the first outermost', async () => {
    const daemon = await start()
    const order: string[] = []
    daemon.use(async ({ interface: name, method }, next) => {
      order.push(`daemon ${name}.${method}`)
      return `[${await next()}]`
    })
    daemon.provide('com.foo.hooked', { run: () => 'run' })
    const com = context()
    for (const name of ['outer', 'inner'])
      com.use(async ({ method }, next) => {
        order.push(`${name} ${method}`)
        return `${name}(${await next()})`
      })
    const hooked = com.connect<{ run(): string }>(daemon.address, 'com.foo.hooked')
    assert.equal(await hooked.run(), 'outer(inner([run]))')
    assert.deepEqual(order, ['outer run', 'inner run', 'daemon com.foo.hooked.run'])
  })
})

describe('what goes by reference', () => {
  const { daemon: start, context } = opened()

  it('is released when the call is not made; and made of its JSON only for who may call', async () => {
    const gate = deferred()
    const rules: Rule<'call'>[] = [{ deny: 'call', names: ['*.never'] }, { allow: 'call' }]
    const daemon = await start({ maxInFlight: 1, rules })
    const methods = { wait: () => gate.promise, never: () => undefined }
    daemon.provide('com.foo.gate', methods)
    const given: WeakRef<object>[] = []
    const proxy = context().connect<{ wait(): Promise<void>; never(...args: unknown[]): void }>(
      daemon.address,
      'com.foo.gate',
    )
    const give = (): (() => number) => {
      const made = (): number => given.length
      given.push(new WeakRef(made))
      return made
    }
    let decoded = 0
    class Parcel {}
    const decode = (): Parcel => {
      decoded++
      return new Parcel()
    }
    registerType({ name: 'parcel', class: Parcel, encode: () => 1, decode })
    try {
      await assert.rejects(async () => proxy.never(give(), new Parcel()), AccessDenied)
      await assert.rejects(
        batch(proxy, (each) => [each.never(give(), new Parcel()), each.never(give())]),
        AccessDenied,
      )
      const running = proxy.wait()
      await assert.rejects(async () => proxy.never(give()), Busy)
      await collectUntil(() => given.every((each) => each.deref() === undefined))
      assert.deepEqual([given.length, decoded], [4, 0])
      gate.resolve()
      await running
    } finally {
      unregisterType('parcel')
    }
  })

  it('is released when nobody refers to it any more', async () => {
    const daemon = await start()
    let ended = 0
    const list: WeakRef<object>[] = []
    daemon.provide('com.foo.makes', {
      object: () => {
        const made = expose({ run: () => 1 })
        list.push(new WeakRef(made))
        return made
      },
      unread: (_: AsyncIterable<number>) => 1,
    })
    const proxy = context().connect<{
      object(): { run(): number }
      unread(_: AsyncIterable<number>): number
    }>(daemon.address, 'com.foo.makes')
    await (async () => {
      for (let each = 0; each < 10; each++) assert.equal(await proxy.object().run(), 1)
      const stream = {
        [Symbol.asyncIterator]: () => ({
          next: async () => ({ value: 1, done: false as const }),
          return: async () => {
            ended++
            return { value: undefined, done: true as const }
          },
        }),
      }
      await proxy.unread(stream)
    })()
    // An answer is kept until the caller has acknowledged a later one
    await batch(proxy, (each) => Array.from({ length: 2 }, () => each.unread([] as never)))
    for (let each = 0; each < 200; each++) await proxy.unread([] as never)
    await collectUntil(() => list.every((each) => each.deref() === undefined) && ended === 1)
  })
})

describe('answers', () => {
  const { daemon: start, context } = opened()

  it('are not kept for who has them, also when it makes no further call, and waits for another one', async () => {
    const daemon = await start()
    const gate = deferred()
    let answered: WeakRef<object> | undefined
    const make = (): object => {
      const made = expose({ run: () => 1 })
      answered = new WeakRef(made)
      return made
    }
    const makes = { make, wait: () => gate.promise }
    daemon.provide('com.foo.makes', makes)
    const proxy = context().connect<typeof makes>(daemon.address, 'com.foo.makes')
    const waiting = proxy.wait()
    release(await proxy.make())
    await collectUntil(() => answered !== undefined && answered.deref() === undefined)
    gate.resolve()
    await waiting
  })
})

describe('errors of registered classes', () => {
  const { daemon: start, context } = opened()

  class OutOfStock extends Error {
    readonly left: number

    constructor(left: number) {
      super(`${left} are left`)
      this.left = left
    }
  }

  it('arrive as what they are where the class is known, and else as all others', async () => {
    const daemon = await start()
    daemon.provide('com.foo.shop', {
      sell: () => {
        throw new OutOfStock(3)
      },
      all: async function* () {
        yield 1
        throw new OutOfStock(4)
      },
    })
    interface Shop {
      sell(): never
      all(): AsyncGenerator<number>
    }
    const shop = context().connect<Shop>(daemon.address, 'com.foo.shop')
    const failure = (): Promise<Error> => shop.sell().then(assert.fail, (error: Error) => error)
    const plain = await failure()
    assert(plain instanceof RemoteError && plain.type === 'Error' && plain.message === '3 are left')
    registerType({
      name: 'OutOfStock',
      class: OutOfStock,
      encode: ({ left }) => left,
      decode: (left: number) => new OutOfStock(left),
    })
    try {
      const own = await failure()
      assert(own instanceof OutOfStock && own.left === 3)
      assert(own.cause instanceof RemoteError && own.cause.remoteStack?.includes('calls.test.ts'))
      await assert.rejects(async () => {
        for await (const each of shop.all()) assert.equal(each, 1)
      }, OutOfStock)
      await assert.rejects(
        batch(shop, (each) => [each.sell()]),
        (error) => error instanceof OutOfStock && error.left === 3 && error.cause instanceof RemoteError,
      )
    } finally {
      unregisterType('OutOfStock')
    }
  })
})

describe('errors of a batch', () => {
  const { daemon: start, context } = opened()

  it('have their data, as those of other calls', async () => {
    const daemon = await start()
    const fail = (data: unknown): never => {
      throw new RemoteError('refused', { code: 1001, data })
    }
    const failures = {
      plain: () => fail({ at: new Date(5), bytes: Buffer.from('x') }),
      later: async () => fail(new Map([[1, 2n]])),
      wrong: () => fail(Symbol('cannot travel')),
      fine: () => 1,
    }
    daemon.provide('com.foo.failures', failures)
    const proxy = context().connect<typeof failures>(daemon.address, 'com.foo.failures')
    const settled = await batchSettled(proxy, (each) => [
      each.plain(),
      each.later(),
      each.wrong(),
      each.fine(),
    ])
    assert.deepEqual(
      settled.map((each) => (each.status === 'fulfilled' ? each.value : (each.reason as RemoteError).data)),
      [{ at: new Date(5), bytes: Buffer.from('x') }, new Map([[1, 2n]]), 'Symbol(cannot travel)', 1],
    )
  })
})

describe('batches that go one way', () => {
  const { daemon: start, context } = opened()

  it('are over when the service has them, as are one-way calls in others', async () => {
    const daemon = await start()
    const gate = deferred()
    const notes: string[] = []
    const note = async (text: string): Promise<string> => {
      notes.push(text)
      await gate.promise
      notes.push(`${text} done`)
      return text
    }
    const fail = (): never => {
      throw new Error('nobody hears')
    }
    const methods = { tell: { oneway: true }, drop: { oneway: true } }
    daemon.provide(
      'com.foo.notes',
      { note, fail, tell: note, drop: fail, count: () => notes.length },
      { methods },
    )
    interface Notes {
      note(text: string): string
      fail(): void
      tell(text: string): void
      drop(): void
      count(): number
    }
    const proxy = context().connect<Notes>(daemon.address, 'com.foo.notes')
    assert.deepEqual(await batch(proxy, (each) => [each.tell('a'), each.drop(), each.count()]), [
      undefined,
      undefined,
      1,
    ])
    const both = await batch(oneway(proxy), (each) => [each.note('b'), each.fail(), each.note('never')])
    assert.deepEqual(both, [undefined, undefined, undefined])
    await until(() => notes.length === 2)
    gate.resolve()
    await until(() => notes.length === 4 && daemon.statistics.running === 0)
    assert.deepEqual(notes, ['a', 'b', 'a done', 'b done'])
    await batchSettled(oneway(proxy), (each) => [each.fail(), each.note('c')])
    await until(() => notes.includes('c done'))
  })
})

describe('a stream of jobs', () => {
  const { daemon: start, context } = opened()

  it('gives each when it is asked for, and makes as many ahead as its reader says', async () => {
    const daemon = await start()
    let made = 0
    async function* jobs(): AsyncGenerator<number> {
      while (made < 50) yield ++made
    }
    daemon.provide('com.foo.queue', { jobs })
    const queue = context().connect<{ jobs(): AsyncGenerator<number> }>(daemon.address, 'com.foo.queue')
    const [one, other] = [await call(queue, { ahead: 0 }).jobs(), await call(queue, { ahead: 0 }).jobs()]
    for (const [reader, expected] of [
      [one, 1],
      [other, 2],
      [one, 3],
    ] as const) {
      assert.equal((await reader.next()).value, expected)
      // What would be made ahead is made by then
      await ping(queue)
      assert.equal(made, expected)
    }
    const both = await Promise.all([other.next(), other.next()])
    assert.deepEqual([both.map((each) => each.value), made], [[4, 5], 5])
    const third = await call(queue, { ahead: 3 }).jobs()
    assert.equal((await third.next()).value, 6)
    await ping(queue)
    assert.equal(made, 8)
    const rest: number[] = []
    for await (const each of third) rest.push(each)
    assert.deepEqual([rest[0], rest.at(-1), rest.length], [7, 50, 44])
    assert.deepEqual(await one.next(), { value: undefined, done: true })
    await assert.rejects(async () => call(queue, { ahead: -1 }).jobs(), RangeError)
  })
})

describe('listeners', () => {
  const { daemon: start, context } = opened()
  const unheard: unknown[] = []
  const note = (reason: unknown): void => void unheard.push(reason)

  beforeEach(() => void process.on('unhandledRejection', note))
  afterEach(() => {
    process.off('unhandledRejection', note)
    assert.deepEqual(unheard.splice(0), [])
  })

  it('that have gone, or fail, do no harm to who wants no answer', async () => {
    const daemon = await start()
    interface Listener {
      hear(text: string): void
    }
    type Tell = (text: string) => void
    let late: Tell = assert.fail
    daemon.provide('com.foo.news', {
      // What these answer nobody can see by their types
      listen: (tell: Tell, listener: Listener) => {
        for (const text of ['bad', 'last']) {
          tell(text)
          listener.hear(text)
        }
        late = tell
      },
      wait: async (tell: (text: string) => Promise<void>) => tell('bad'),
    })
    const com = context()
    interface News {
      listen(tell: (text: string) => unknown, listener: object): void
      wait(tell: (text: string) => unknown): void
    }
    const news = com.connect<News>(daemon.address, 'com.foo.news')
    const heard = [deferred(), deferred()]
    const hear = (index: number) => (text: string) => {
      if (text === 'bad') throw new Error('not me')
      heard[index]?.resolve()
      return new Promise(() => undefined)
    }
    await news.listen(hear(0), expose({ hear: hear(1) }))
    for (const { promise } of heard) await promise
    await assert.rejects(async () => news.wait(hear(0)), /not me/, 'who waits is told')
    await com.close()
    await until(() => daemon.statistics.sessions === 0)
    late('nobody')
    await setImmediate()
  })

  it('nor do those that are called of what a listener answers', async () => {
    const daemon = await start()
    interface Step {
      next(): Step
    }
    interface Walker extends Step {
      walk(): Step
    }
    const listeners: Walker[] = []
    const twice = (listener: Walker): void => {
      void listener.next().next()
      void listener.walk().next().next()
    }
    daemon.provide('com.foo.way', {
      listen: (listener: Walker) => {
        listeners.push(listener)
        twice(listener)
      },
    })
    const com = context()
    const walked = deferred()
    const last: Step = expose({
      next: () => {
        walked.resolve()
        return last
      },
    })
    const walk = (): Step => last
    const next = (): never => {
      throw new Error('no further')
    }
    await com
      .connect<{ listen(listener: object): void }>(daemon.address, 'com.foo.way')
      .listen(expose({ walk, next }))
    await walked.promise
    await com.close()
    await until(() => daemon.statistics.sessions === 0)
    for (const each of listeners) twice(each)
    await setImmediate()
    assert.equal(listeners.length, 1)
  })
})

describe('files that are answered', () => {
  const { daemon: start, context } = opened()
  const folder = freshFolder()

  it('are streams: one that is not there fails its reader, and one that nobody reads is closed', async () => {
    const path = join(folder(), 'file')
    writeFileSync(path, 'x'.repeat(200_000))
    const daemon = await start()
    const made: ReadStream[] = []
    daemon.provide('com.foo.files', {
      read: async (from: string) => {
        const stream = createReadStream(from)
        made.push(stream)
        // It fails, or is opened, before anybody can read it
        await once(stream, 'open').catch(() => undefined)
        return stream
      },
    })
    interface Files {
      read(path: string): AsyncIterable<Uint8Array>
    }
    const files = context().connect<Files>(daemon.address, 'com.foo.files')
    let size = 0
    for await (const each of files.read(path)) size += each.length
    assert.equal(size, 200_000)
    await assert.rejects(async () => {
      for await (const _ of files.read(join(folder(), 'other'))) assert.fail()
    }, /ENOENT/)
    for await (const _ of files.read(path)) break
    const unread = await files.read(path)
    await (unread as AsyncIterableIterator<Uint8Array>).return?.()
    await until(() => made.length === 4 && made.every((each) => each.closed))
  })
})

describe('streams that fail', () => {
  const { daemon: start, context } = opened()

  it('tell why: what the generator throws, what cannot travel, and what is not there any more', async () => {
    const daemon = await start({ grace: 10 })
    daemon.provide('com.foo.streams', {
      *thrown() {
        yield 1
        throw Object.assign(new RangeError('no more'), { data: Symbol('cannot travel') })
      },
      *strange() {
        yield 1
        yield Symbol('cannot travel')
      },
      *forever() {
        for (;;) yield 1
      },
    })
    interface Streams {
      thrown(): Generator<number>
      strange(): Generator<number>
      forever(): Generator<number>
    }
    const streams = context().connect<Streams>(daemon.address, 'com.foo.streams')
    const read = async (stream: AsyncIterable<number>): Promise<void> => {
      for await (const each of stream) assert.equal(each, 1)
    }
    await assert.rejects(read(streams.thrown()), {
      type: 'RangeError',
      message: 'no more',
      data: 'Symbol(cannot travel)',
    })
    await assert.rejects(read(streams.strange()), (error: Error) =>
      /^RemoteError: A symbol cannot be sent\n +at async read /.test(error.stack ?? ''),
    )
    const stream = await streams.forever()
    assert.equal((await stream.next()).value, 1)
    await daemon.close()
    await assert.rejects(read(stream), RemoteError)
  })
})

describe('limits', () => {
  const { daemon: start, context } = opened()

  it('refuse calls beyond maxInFlight', async () => {
    const daemon = await start({ maxInFlight: 2 })
    const gate = deferred()
    daemon.provide('com.foo.gate', { wait: () => gate.promise })
    const proxy = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    const running = [proxy.wait(), proxy.wait()]
    await ping(proxy)
    await assert.rejects(async () => call(proxy, { retries: 0 }).wait(), Busy)
    gate.resolve()
    await Promise.all(running)
  })

  it('are told with a time after which callers try again by themselves', async () => {
    const daemon = await start({ maxInFlight: 1 })
    const gate = deferred()
    let tried = 0
    daemon.provide('com.foo.gate', {
      wait: () => gate.promise,
      full: (retry: number) => {
        tried++
        throw new Busy('full', { retry })
      },
    })
    const proxy = context().connect<{ wait(): Promise<void>; full(retry: number): void }>(
      daemon.address,
      'com.foo.gate',
    )
    const running = proxy.wait()
    const next = proxy.wait()
    await assert.rejects(
      async () => call(proxy, { retries: 0 }).wait(),
      (error) => error instanceof Busy && error.retry === 100,
    )
    // By now the other one was refused, too
    gate.resolve()
    await Promise.all([running, next])
    await assert.rejects(async () => proxy.full(1), Busy)
    assert.equal(tried, 3)
    // Nobody waits longer than for the call, nor for one that is given up
    await assert.rejects(async () => proxy.full(1e6), Busy)
    const leaving = new AbortController()
    const left = call(proxy, { timeout: 60_000, signal: leaving.signal }).full(30_000)
    await ping(proxy)
    leaving.abort()
    await assert.rejects(async () => left, Cancelled)
    assert.equal(tried, 5)
  })

  it('hold for calls without an answer, which are counted, and for clients of 1.0', async () => {
    const daemon = await start({ maxInFlight: 2 })
    const gate = deferred()
    let begun = 0
    const wait = (): Promise<void> => {
      begun++
      return gate.promise
    }
    daemon.provide('com.foo.gate', { wait })
    const proxy = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    await ping(proxy)
    const warned = once(process, 'warning')
    for (let each = 0; each < 5; each++) oneway(proxy).wait()
    await ping(proxy)
    assert.match(
      String(await warned),
      /^DeliveryWarning: A one-way call was not made: "Busy: More than 2 calls/,
    )
    assert.deepEqual([begun, daemon.statistics.running], [2, 2])
    await assert.rejects(async () => call(proxy, { retries: 0 }).wait(), Busy)
    const old = new Dealer({ linger: 0 })
    old.connect(daemon.address)
    for (let each = 0; each < 3; each++)
      await old.send(['', 'CALL', '{"interface":"com.foo.gate","method":"wait","args":[]}'])
    const [, command, json] = await old.receive()
    assert.deepEqual([String(command), JSON.parse(String(json)).code], ['FAIL', 9])
    // The refusal can be told before the method of the call before it has begun
    await until(() => begun === 4)
    assert.equal(daemon.statistics.running, 4)
    gate.resolve()
    for (let each = 0; each < 2; each++) assert.equal(String((await old.receive())[1]), 'OK')
    old.close()
    await until(() => daemon.statistics.running === 0)
    await proxy.wait()
  })

  it('hold for a connection, whoever it says is behind it', async () => {
    const daemon = await start({ maxInFlight: 3 })
    const gate = deferred()
    daemon.provide('com.foo.gate', { wait: () => gate.promise })
    using proxy = new Dealer({ linger: 0 })
    proxy.connect(daemon.address)
    const ask = async (client: number, command: string, header: object): Promise<void> =>
      proxy.send([`client ${client}`, '', command, JSON.stringify(header)])
    const answer = async (): Promise<{ client: string; code: unknown; refused: unknown }> => {
      for (;;) {
        const [client, , command, json] = (await proxy.receive({ timeout: 20_000 })).map(String)
        const { code, refused } = JSON.parse(json ?? '') as Record<string, unknown>
        if (command !== 'PING') return { client: client ?? '', code, refused }
      }
    }
    for (let client = 1; client <= 4; client++) await ask(client, 'HELLO', { version: '2.0' })
    for (const client of [1, 2, 3])
      assert.deepEqual(await answer(), { client: `client ${client}`, code: 0, refused: undefined })
    assert.deepEqual(await answer(), { client: 'client 4', code: 9, refused: true })
    assert.equal(daemon.statistics.sessions, 3)
    const wait = { interface: 'com.foo.gate', method: 'wait', args: [] }
    for (const [client, id] of [
      [1, 1],
      [1, 2],
      [2, 1],
      [3, 1],
    ] as const)
      await ask(client, 'CALL', { id, ...wait })
    assert.deepEqual(await answer(), { client: 'client 3', code: 9, refused: undefined })
    // Nor do clients of 1.0 come on top of them
    await ask(5, 'CALL', wait)
    assert.deepEqual(await answer(), { client: 'client 5', code: 9, refused: undefined })
    // Another connection is another's
    const other = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    const waiting = other.wait()
    await ping(other)
    assert.equal(daemon.statistics.running, 4)
    gate.resolve()
    await waiting
    for (let each = 0; each < 3; each++) assert.equal((await answer()).code, 0)
    await ask(1, 'BYE', {})
    await ask(4, 'HELLO', { version: '2.0' })
    assert.deepEqual(await answer(), { client: 'client 4', code: 0, refused: undefined })
  })

  it('have calls wait for who does not read what is answered, and make them afterwards', async () => {
    const daemon = await start({ maxUnread: 1e6 })
    let made = 0
    const page = (): string => {
      made++
      return 'x'.repeat(100_000)
    }
    async function* pages(): AsyncGenerator<string> {
      for (;;) yield page()
    }
    const notes: string[] = []
    const methods = { note: { oneway: true } }
    daemon.provide('com.foo.book', { page, pages, note: (text: string) => notes.push(text) }, { methods })
    interface Book {
      page(): string
      pages(): AsyncGenerator<string>
    }
    using silent = new Dealer({ linger: 0 })
    silent.connect(daemon.address)
    const say = (command: string, header: object): Promise<void> =>
      silent.send(['', command, JSON.stringify(header)])
    await say('HELLO', { version: '2.0' })
    for (let id = 1; id <= 100; id++)
      await say('CALL', { id, interface: 'com.foo.book', method: 'page', args: [] })
    await until(() => made + daemon.statistics.running === 100)
    assert(made <= 11, `${made} answers wait for who reads none`)
    // What goes one way does not wait behind them, however it is called
    const note = { interface: 'com.foo.book', method: 'note' }
    await say('CALL', { id: 101, ...note, args: ['called'] })
    await say('CAST', { ...note, args: ['cast'] })
    await until(() => notes.length === 2)
    assert.deepEqual([notes, made <= 11], [['called', 'cast'], true])
    // Others are served, however much they ask for at once
    const honest = context().connect<Book>(daemon.address, 'com.foo.book')
    const answers = await Promise.all(Array.from({ length: 50 }, async () => honest.page()))
    assert.equal(answers.join('').length, 50 * 100_000)
    let read = 0
    for await (const each of honest.pages()) {
      assert.equal(each.length, 100_000)
      if (++read === 50) break
    }
    const answered = new Set<number>()
    while (answered.size < 101) {
      const [, command, json] = await silent.receive({ timeout: 20_000 })
      const { id, code } = JSON.parse(String(json)) as { id?: number; code?: number }
      if (String(command) === 'PING' && id !== undefined) await say('OK', { id, code: 0, result: null })
      if (String(command) === 'OK' && id !== undefined && code === 0) answered.add(id)
    }
    assert.equal(daemon.statistics.running, 0)
  })

  it('of what a client gave wait until it has read, and are refused when that is too much', async () => {
    const daemon = await start({ maxUnread: 1e6 })
    interface Listener {
      tell(text: string): string
    }
    const listening = deferred<{ listener: Remote<Listener> }>()
    const listen = (listener: Remote<Listener>): void => listening.resolve({ listener })
    daemon.provide('com.foo.news', { listen })
    using silent = new Dealer({ linger: 0 })
    silent.connect(daemon.address)
    const say = (command: string, header: object): Promise<void> =>
      silent.send(['', command, JSON.stringify(header)])
    const args = [{ $: 'ref', v: { object: 5 } }]
    await say('HELLO', { version: '2.0' })
    await say('CALL', { id: 1, interface: 'com.foo.news', method: 'listen', args })
    const patient = call((await listening.promise).listener, { timeout: 90_000 })
    const refused = new Set<number>()
    const told = Array.from({ length: 100 }, (_, index) =>
      patient.tell(`${index} `.padEnd(100_000)).catch((error: unknown) => {
        assert(error instanceof Busy)
        refused.add(index)
      }),
    )
    await setImmediate()
    assert.equal(refused.size, 80)
    const heard = async (): Promise<number> => {
      for (;;) {
        const [, command, json] = await silent.receive({ timeout: 20_000 })
        const { id, args } = JSON.parse(String(json)) as { id?: number; args?: string[] }
        if (String(command) === 'CALL' || String(command) === 'PING')
          await say('OK', { id, code: 0, result: 'heard' })
        if (String(command) === 'CALL') return Number.parseInt(args?.[0] ?? '', 10)
      }
    }
    for (let index = 0; index < 100 - refused.size; index++) assert.equal(await heard(), index)
    await Promise.all(told)
    // Then there is room again
    const last = patient.tell('100')
    assert.equal(await heard(), 100)
    assert.equal(await last, 'heard')
  })

  it('say where nobody answers', async () => {
    const com = context({ connectTimeout: 100 })
    const stacks: string[] = []
    const nobody = com.connect<{ run(): void }>('tcp://127.0.0.1:1', 'com.foo.nobody')
    const one = async (): Promise<void> => {
      await nobody.run()
    }
    const other = async (): Promise<void> => {
      await nobody.run()
    }
    for (const { status, reason } of (await Promise.allSettled([
      one(),
      other(),
    ])) as PromiseRejectedResult[]) {
      assert(status === 'rejected' && reason instanceof ServiceNotAvailable && reason.delivered === false)
      stacks.push(reason.stack ?? '')
    }
    assert.match(stacks[0] ?? '', /at async one /)
    assert.match(stacks[1] ?? '', /at async other /)
  })

  it('leave nothing behind of calls that nobody answers', async () => {
    const com = context({ connectTimeout: 1 })
    const nobody = com.connect<{ run(): void }>('tcp://127.0.0.1:1', 'com.foo.nobody')
    const timers: WeakRef<object>[] = []
    const hook = createHook({
      init: (_id, type, _trigger, timer: object) => {
        if (type === 'Timeout') timers.push(new WeakRef(timer))
      },
    }).enable()
    for (let count = 0; count < 20; count++) await assert.rejects(async () => nobody.run())
    hook.disable()
    assert(timers.length > 20)
    await collectUntil(() => timers.filter((each) => each.deref() !== undefined).length < 10)
  })

  it('are for values, too: what cannot travel is refused on this side', async () => {
    const daemon = await start()
    daemon.provide(Stock)
    const loose = context().connect<Untyped>(daemon.address, 'com.foo.stock')
    const circle: { self?: object } = {}
    circle.self = circle
    for (const value of [
      Symbol('x'),
      circle,
      new (class Foo {})(),
      new WeakMap(),
      { __proto__x: Symbol('y') },
    ])
      await assert.rejects(async () => loose.echo?.(value), TypeError)
    await assert.rejects(async () => loose.echo?.(JSON.parse('{"__proto__": 1}')), TypeError)
    assert.equal(BadRequest.name, 'BadRequest')
  })
})
