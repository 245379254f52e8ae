import assert from 'node:assert/strict'
import { until } from '../../../../test/helpers/until.ts'
import {
  behavior,
  type Context,
  current,
  type Daemon,
  Moved,
  method,
  Nameserver,
  provides,
  SessionExpired,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

interface WhoAmIApi {
  who(): string
}

describe('a withdrawn interface', () => {
  const { daemon: start, context, also } = useFixtures()
  const happened: string[] = []

  @provides('com.foo.desk')
  class Desk {
    open = true
    static gate: Promise<void> = Promise.resolve()

    @method async wait(): Promise<boolean> {
      happened.push('begun')
      await Desk.gate
      return this.open
    }

    @method async *items(): AsyncGenerator<boolean> {
      for (;;) yield this.open
    }

    [Symbol.dispose](): void {
      this.open = false
      happened.push('disposed')
    }
  }

  const named = async (names: Nameserver, service: string): Promise<Daemon> => {
    const daemon = await start({ service, nameserver: names.address })
    daemon.provide('com.foo.who', { who: () => service })
    await daemon.registered
    return daemon
  }

  it('is reported as gone to those who watch that interface', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    const daemon = await named(names, '/one')
    const nameserver = context({ nameserver: names.address }).nameserver()
    const changes = (await nameserver.watch({ interface: 'com.foo.who' }))[Symbol.asyncIterator]()
    const readChange = async (): Promise<unknown[]> => {
      const { type, record } = (await changes.next()).value
      return [type, record.service, record.interfaces]
    }
    assert.deepEqual(await readChange(), ['registered', '/one', ['com.foo.who']])
    daemon.unprovide('com.foo.who')
    assert.deepEqual(await readChange(), ['gone', '/one', ['com.foo.who']])
    daemon.provide('com.foo.who', { who: () => 'again' })
    assert.deepEqual(await readChange(), ['registered', '/one', ['com.foo.who']])
  })

  it('is removed from the nameserver, and callers fail over to another provider or get an error if none is left', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    const [one, two] = [await named(names, '/one'), await named(names, '/two')]
    const com = context({ nameserver: names.address })
    const who = await com.locate<WhoAmIApi>('com.foo.who', { balance: 'roundRobin' })
    const direct = com.connect<WhoAmIApi>(one.address, 'com.foo.who')
    assert.deepEqual(new Set([await who.who(), await who.who()]), new Set(['/one', '/two']))
    assert.equal(one.unprovide('com.foo.who'), true)
    assert.equal(one.unprovide('com.foo.who'), false)
    assert.deepEqual(one.interfaces, [])
    assert.deepEqual([await who.who(), await who.who()], ['/two', '/two'])
    await assert.rejects(
      direct.who(),
      (error) => error instanceof Moved && /no longer provided here/.test(error.message),
    )
    await one.registered
    assert.deepEqual(
      (await com.lookup('com.foo.who')).map((each) => each.service),
      ['/two'],
    )
    two.unprovide('com.foo.who')
    await assert.rejects(who.who(), Moved)
    one.provide('com.foo.who', { who: () => 'again' })
    await one.registered
    assert.equal(await direct.who(), 'again')
  })

  it('finishes running calls and streams, and then disposes of its instances', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    Desk.gate = promise
    const daemon = await start()
    daemon.provide(Desk)
    const desk = context().connect<Desk>(daemon.address, 'com.foo.desk')
    const waiting = desk.wait()
    const items = await desk.items()
    await until(() => happened.includes('begun'))
    assert.equal(daemon.unprovide(Desk), true)
    await assert.rejects(desk.wait(), Moved)
    resolve()
    assert.equal(await waiting, true)
    assert.deepEqual(await items.next(), { value: true, done: false })
    assert.deepEqual(happened, ['begun'])
    await items.return?.()
    await until(() => happened.includes('disposed'))
  })

  it('is reported to ZeroJSON 1.0 clients as unsupported', async () => {
    const daemon = await start()
    const target = { who: () => 'x' }
    daemon.provide('com.foo.who', target)
    const old = context().connect<WhoAmIApi>(daemon.address, 'com.foo.who', { version: '1.0' })
    assert.equal(await old.who(), 'x')
    daemon.unprovide(target)
    await assert.rejects(old.who(), { code: 4, message: 'Unsupported interface: com.foo.who' })
  })
})

describe('an interface that is provided after clients have connected', () => {
  const { daemon: start, context, also } = useFixtures()

  @behavior({ instance: 'session' })
  class Counter {
    #count = 0
    @method count(): number {
      return ++this.#count
    }
  }

  const counting = async (names: Nameserver, com: Context): Promise<Daemon> => {
    const daemon = await start({ nameserver: names.address })
    daemon.provide('com.foo.who', { who: () => String(current().caller.key) })
    await com.connect<WhoAmIApi>(daemon.address, 'com.foo.who').who()
    daemon.provide('com.foo.counter', Counter)
    await daemon.registered
    return daemon
  }

  it("keeps a session's calls on one service, even with round-robin balancing across several services", async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    const com = context({ nameserver: names.address })
    const both = [await counting(names, com), await counting(names, com)]
    const counter = await com.locate<Counter>('com.foo.counter', { balance: 'roundRobin' })
    assert.deepEqual([await counter.count(), await counter.count(), await counter.count()], [1, 2, 3])
    // After that service has closed, a new session starts with a service that is still running
    await Promise.all(both.map((each) => each.close()))
    await counting(names, com)
    await assert.rejects(async () => counter.count(), SessionExpired)
    assert.deepEqual([await counter.count(), await counter.count()], [1, 2])
  })
})
