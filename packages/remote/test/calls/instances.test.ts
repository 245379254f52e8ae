import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import {
  batch,
  call,
  expose,
  method,
  Nameserver,
  oneway,
  ping,
  type Remote,
  RemoteError,
  release,
  SessionExpired,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Stock, stockEvents } from '../helpers/stock.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

interface Untyped {
  [name: string]: (...args: unknown[]) => unknown
}

interface Drawer {
  look(): boolean
}

/** Makes `inproc://` names unique, because a name stays in use for a moment after its socket has closed. */
let inprocs = 0

describe('instances of a service class', () => {
  const { daemon: start, context, also } = useFixtures()
  const warnings = recordDeliveryWarnings()

  beforeEach(() => {
    stockEvents.length = 0
  })

  it('are created per session by default', async () => {
    const daemon = await start()
    daemon.provide(Stock)
    const [one, other] = [context(), context()].map((each) =>
      each.connect<Stock>(daemon.address, 'com.foo.stock'),
    )
    assert.deepEqual([await one?.count(), await one?.count(), await other?.count()], [1, 2, 1])
  })

  it('by reference cannot be called after their daemon has closed', async () => {
    const com = context()
    const bank = { account: () => expose({ balance: () => 1 }) }
    const first = await start()
    first.provide('com.foo.bank', bank)
    const account = await com.connect<typeof bank>(first.address, 'com.foo.bank').account()
    await first.close()
    // Until the client has seen the connection end, the call fails with another error, such as Moved
    await until(async () => {
      const [outcome] = await Promise.allSettled([call(account, { timeout: 200 }).balance()])
      assert.equal(outcome.status, 'rejected')
      return outcome.reason.name === 'ServiceNotAvailable'
    })
  })

  it('are lost with their session when the daemon restarts, and each proxy rejects once with SessionExpired', async () => {
    const address = `inproc://instances-${++inprocs}`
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

  for (const isQueued of [false, true])
    for (const first of ['one-way', 'two-way', 'none'])
      it(`cause a warning if a one-way call finds them lost (earlier call: ${first}, queued: ${isQueued})`, async () => {
        const address = `inproc://instances-${++inprocs}`
        const [old, com] = [await start({ address }), context()]
        old.provide(Stock)
        const connect = () => com.connect<Stock>(address, 'com.foo.stock')
        const stock = connect()
        await connect().count()
        if (first === 'one-way') oneway(stock).count()
        await (first === 'two-way' ? stock : connect()).count()
        await old.close()
        const next = await start({ address })
        next.provide(Stock)
        if (!isQueued) await ping(connect())
        oneway(stock).count()
        assert.equal(await connect().count(), 2)
        await assert.rejects(async () => stock.count(), SessionExpired)
        assert.equal(await stock.count(), 3)
        assert.equal(warnings.length, 1, warnings.join())
      })

  it('cause their warning even after a lost one-way call has caused one', async () => {
    const address = `inproc://instances-${++inprocs}`
    const [old, com] = [await start({ address }), context()]
    old.provide(Stock)
    const stock = com.connect<Stock>(address, 'com.foo.stock')
    await stock.count()
    const refusing = await start({ handshake: () => assert.fail('refused') })
    oneway(com.connect<Stock>(refusing.address, 'com.foo.stock')).count()
    await until(() => warnings.length === 1)
    await old.close()
    const next = await start({ address })
    next.provide(Stock)
    oneway(stock).count()
    await until(() => warnings.length === 2)
    assert.match(
      warnings.join('\n'),
      /^A one-way call may not have arrived.*\nA call is made in a new session/,
    )
  })

  it('are reported as lost although a one-way call has reached the new daemon before its provide()', async () => {
    const address = `inproc://instances-${++inprocs}`
    const [old, com] = [await start({ address }), context()]
    old.provide(Stock)
    const stock = com.connect<Stock>(address, 'com.foo.stock')
    await stock.count()
    await old.close()
    const next = await start({ address })
    await ping(stock)
    oneway(stock).count()
    await until(() => warnings.length === 1)
    next.provide(Stock)
    assert.equal(await com.connect<Stock>(address, 'com.foo.stock').count(), 1)
    await assert.rejects(async () => stock.count(), SessionExpired)
  })

  it('are not reported as lost after a queued one-way call has moved to another address', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0 }))
    const serve = async () => {
      const daemon = await start({ nameserver, service: '/stock' })
      daemon.provide(Stock)
      await daemon.registered
      return daemon
    }
    const [old, com] = [await serve(), context({ nameserver })]
    const stock = await com.locate<Stock>('com.foo.stock')
    await old.close()
    await com.lookup('com.foo.stock')
    oneway(stock).log('moved')
    // The call looks for another instance, finds none, and is queued for the old address
    await com.lookup('com.foo.stock')
    await com.lookup('com.foo.stock')
    await serve()
    await until(() => stockEvents.includes('moved'))
    assert.deepEqual([await stock.count(), await stock.count()], [1, 2])
    assert.deepEqual(warnings, [])
  })

  it('are disposed of when the client closes', async () => {
    const daemon = await start()
    daemon.provide(Stock)
    const com = context()
    await com.connect<Stock>(daemon.address, 'com.foo.stock').count()
    await com.close()
    await until(() => stockEvents.includes('disposed') && daemon.statistics.sessions === 0)
  })

  it("are created and disposed of for each call in 'percall' mode", async () => {
    const daemon = await start()
    daemon.provide(Stock, { instance: 'percall' })
    const stock = context().connect<Stock>(daemon.address, 'com.foo.stock')
    assert.deepEqual([await stock.count(), await stock.count()], [1, 1])
    assert.deepEqual(stockEvents, ['disposed', 'disposed'])
  })

  it("stay alive in 'percall' mode while a returned stream or reference is in use", async () => {
    class Desk {
      open = true
      @method async *items(): AsyncGenerator<boolean> {
        try {
          for (let each = 0; each < 3; each++) yield this.open
        } finally {
          stockEvents.push(`items ended, open ${this.open}`)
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
        stockEvents.push('disposed')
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
    await until(() => stockEvents.length === 2)
    for await (const each of desk.items()) if (each) break
    await until(() => stockEvents.length === 4)
    assert.deepEqual(stockEvents, [...ended, ...ended])
    const [drawer] = ((await desk.drawer()) as unknown as { inside: Remote<Drawer>[] }).inside
    assert.deepEqual([await drawer?.look(), stockEvents.length], [true, 4])
    release(drawer as object)
    await until(() => stockEvents.length === 5)
    await assert.rejects(async () => desk.strange(), { type: 'TypeError' })
    assert.equal(stockEvents.length, 6)
    oneway(desk).items()
    await until(() => stockEvents.length === 7)
    assert.deepEqual(await batch(desk, (each) => [each.one(), each.one()]), [1, 1])
    assert.equal(stockEvents.length, 9)
    assert.deepEqual(await (await desk.items()).next(), { value: true, done: false })
    await com.close()
    await until(() => stockEvents.length === 11)
  })

  it("report an error from their dispose method to the caller in 'percall' mode", async () => {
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

  it("are shared by all clients in 'single' mode, and disposed of when the daemon closes", async () => {
    const daemon = await start()
    daemon.provide(Stock, { instance: 'single' })
    const counts = []
    for (const each of [context(), context()])
      counts.push(await each.connect<Stock>(daemon.address, 'com.foo.stock').count())
    assert.deepEqual(counts, [1, 2])
    await daemon.close()
    assert.deepEqual(stockEvents, ['disposed'])
  })
})

describe('plain objects as services', () => {
  const { daemon: start, context } = useFixtures()

  it('accept arguments by position or by name, and check declared arguments', async () => {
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

  it('are rejected by provide() if they have no methods, or if a name is invalid or already provided', async () => {
    const daemon = await start()
    assert.throws(() => daemon.provide('com.foo.nothing', { value: 1 }), /no functions to expose/)
    assert.throws(() => daemon.provide('com foo', { run: () => 1 }), /not a valid interface name/)
    assert.throws(
      () => daemon.provide('com.foo.x', Object.fromEntries([['then', () => 1]])),
      /cannot be exposed/,
    )
    daemon.provide('com.foo.x', { run: () => 1 })
    assert.throws(() => daemon.provide('com.foo.x', { run: () => 1 }), /already provided/)
    class Bare {}
    assert.throws(() => daemon.provide(Bare), /exposes nothing/)
    assert.throws(() => daemon.provide('com.foo.bare', new Bare()), /An instance of Bare exposes nothing/)
  })

  it('are passed by reference after expose()', async () => {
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

  it('a plain object cannot expose a reserved name', () => {
    for (const name of ['then', 'toJSON', 'introspect', 'constructor'])
      assert.throws(() => expose({ [name]: () => 1 }), /cannot be exposed/)
  })
})
