import assert from 'node:assert/strict'
import { batch, call, current, method, outsideCalls, ping, RemoteError } from '../../src/index.ts'
import { forceTimeout, useFixtures } from '../helpers/fixtures.ts'
import { useServe } from '../helpers/serve.ts'
import { Stock, stockEvents } from '../helpers/stock.ts'

describe('the context of a call', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { daemon: start, context } = fixtures

  it('provides the session and the annotations, and shares its correlation id with nested calls', async () => {
    const daemon = await start()
    const com = context()
    daemon.provide('com.foo.inner', { id: () => current().correlationId, left: () => current().remaining })
    const inner = com.connect<{ id(): string; left(): number }>(daemon.address, 'com.foo.inner')
    daemon.provide(
      'com.foo.outer',
      {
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
      },
      { sessions: true },
    )
    const outer = context().connect<{
      ids(): string[]
      left(): number
      note(bytes?: Buffer): unknown
      mark(mark: string): Promise<string>
      visits(): number
    }>(daemon.address, 'com.foo.outer')
    const [own, nested] = await outer.ids()
    assert.equal(own, nested)
    // The nested call inherits the deadline, which is shorter than its own timeout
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

  it('propagates a timeout to nested calls, and aborts their signal', async () => {
    const daemon = await start()
    stockEvents.length = 0
    daemon.provide(Stock)
    const com = context()
    const stock = com.connect<Stock>(daemon.address, 'com.foo.stock')
    daemon.provide('com.foo.outer', { run: () => stock.untilAborted() })
    const outer = context().connect<{ run(): Promise<string> }>(daemon.address, 'com.foo.outer')
    await Promise.all([ping(stock), ping(outer)])
    await forceTimeout(
      (timeout) => call(outer, { timeout }).run(),
      () => stockEvents.includes('aborted'),
    )
  })

  it('closes resources registered with track() when the session ends', async () => {
    const daemon = await start()
    const released = Promise.withResolvers<void>()
    daemon.provide('com.foo.tracker', { track: () => current().track({ close: released.resolve }) })
    const com = context()
    await com.connect<{ track(): void }>(daemon.address, 'com.foo.tracker').track()
    await com.close()
    await released.promise
  })

  it('starts a new session for the caller after endSession()', async () => {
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

  it('outsideCalls and ZeroJSON 1.0 do not forward the correlation id', async () => {
    const service = { id: () => current().correlationId }
    const { proxy: backend, com, daemon } = await serve(service)
    const legacy = com.connect<typeof service>(daemon.address, 'com.foo.it', { version: '1.0' })
    const { proxy } = await serve({
      ids: () => Promise.all([backend.id(), outsideCalls(() => backend.id()), legacy.id()]),
    })
    const ids = await call(proxy, { correlationId: 'first' }).ids()
    assert.deepEqual(
      ids.map((each) => each === 'first'),
      [true, false, false],
    )
  })
})

describe('hooks', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { daemon: start, context } = fixtures

  it('wrap calls on the client and the daemon, with the first hook outermost', async () => {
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

  it('a call that waits for a hook is overtaken', async () => {
    let count = 0
    const { proxy, daemon } = await serve({ first: () => ++count, second: () => ++count })
    const gate = Promise.withResolvers<void>()
    daemon.use(({ method }, next) => (method === 'first' ? gate.promise.then(next) : next()))
    assert.deepEqual(await Promise.all([proxy.first(), proxy.second().finally(gate.resolve)]), [2, 1])
  })
})
