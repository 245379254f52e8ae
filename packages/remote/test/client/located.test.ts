import assert from 'node:assert/strict'
import { once } from 'node:events'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  AccessDenied,
  BadRequest,
  type Context,
  call,
  type Daemon,
  type LocateOptions,
  Nameserver,
  oneway,
  ServiceNotAvailable,
} from '../../src/index.ts'
import { freeAddress } from '../helpers/address.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordWarnings } from '../helpers/warnings.ts'

interface Database {
  write(value?: number): string
}

const HOUR_MS = 3_600_000

describe('a located proxy', () => {
  const { daemon: start, context, also } = useFixtures()
  const warnings = recordWarnings('LookupWarning')
  let names: Nameserver
  let com: Context
  let written: unknown[]

  beforeEach(async () => {
    names = also(await Nameserver.start({ address: await freeAddress(), grace: 100 }))
    com = context({ nameserver: names.address })
    written = []
  })

  async function serve(service: string, tag: string, name = 'com.foo.db'): Promise<Daemon> {
    const daemon = await start({ service, nameserver: names.address, metadata: [tag], lease: HOUR_MS })
    const write = (value?: number): string => {
      written.push(value)
      return service
    }
    daemon.provide(name, { write })
    await daemon.registered
    return daemon
  }
  const tag = (service: string, value: string): PromiseLike<unknown> =>
    com.nameserver().set_metadata(service, [value])

  for (const [what, locate] of [
    ['tags', (client: Context) => client.locate<Database>('com.foo.db', { tags: ['primary'] })],
    ['a meta: URI', async (client: Context) => client.proxy<Database>('meta:primary')],
  ] as const)
    it(`with ${what} stops calling a service that has lost the tag, until it has it again`, async () => {
      await serve('/db/1', 'primary')
      const db = await locate(context({ nameserver: names.address, cache: 0 }))
      assert.equal(await db.write(), '/db/1')
      await tag('/db/1', 'replica')
      await until(() =>
        db.write().then(
          () => false,
          (error: unknown) => error instanceof ServiceNotAvailable,
        ),
      )
      await assert.rejects(async () => db.write(), ServiceNotAvailable)
      await tag('/db/1', 'primary')
      assert.equal(await db.write(), '/db/1')
    })

  it('with lookupDelay waits for another service once its own has lost the tag', async () => {
    await serve('/db/1', 'primary')
    const client = context({ nameserver: names.address, cache: 0 })
    const db = await client.locate<Database>('com.foo.db', { tags: ['primary'], lookupDelay: 60_000 })
    await tag('/db/1', 'replica')
    await until(() =>
      call(db, { timeout: 200 })
        .write()
        .then(
          () => false,
          (error: unknown) => error instanceof ServiceNotAvailable,
        ),
    )
    await serve('/db/2', 'primary')
    assert.equal(await db.write(), '/db/2')
  })

  it('keeps its instances if the nameserver has lost their records, even if it lists others', () =>
    withStoppedClock(async (advance) => {
      await Promise.all([serve('/db/1', 'primary'), serve('/db/2', 'replica')])
      const db = await com.locate<Database>('com.foo.db', { tags: ['primary'] })
      for (const each of ['/db/1', '/db/2']) {
        await com.nameserver().unregister(each)
        advance(11_000)
        assert.deepEqual([await db.write(), await db.write()], ['/db/1', '/db/1'])
      }
    }))

  for (const [what, options, interfaces] of [
    ['other tags', { tags: ['primary'] }, ['com.foo.db']],
    ['other interfaces', { service: '/db/1' }, ['com.foo.other']],
  ] satisfies [string, LocateOptions, string[]][])
    it(`stops calling an address once its name is registered for another one, with ${what}`, () =>
      withStoppedClock(async (advance) => {
        await serve('/db/1', 'primary')
        const db = await com.locate<Database>('com.foo.db', options)
        await com.nameserver().unregister('/db/1')
        await com.nameserver().register(await freeAddress(), interfaces, '/db/1')
        advance(11_000)
        await assert.rejects(async () => db.write(), ServiceNotAvailable)
      }))

  it('waits for a new lookup after a long pause, and keeps the order of the calls', () =>
    withStoppedClock(async (advance) => {
      await Promise.all([serve('/db/1', 'primary'), serve('/db/2', 'replica')])
      const db = await com.locate<Database>('com.foo.db', { tags: ['primary'] })
      await Promise.all([tag('/db/2', 'primary'), tag('/db/1', 'replica')])
      advance(11_000)
      const first = db.write(1)
      oneway(db).write(2)
      assert.deepEqual(await Promise.all([first, db.write(3)]), ['/db/2', '/db/2'])
      assert.deepEqual(written, [1, 2, 3])
    }))

  it('uses its instances after a long pause if the nameserver is silent, and waits for it only once', async () => {
    const { address } = await serve('/db/1', 'primary')
    const forwarder = also(new Forwarder(names.address))
    const client = context({ nameserver: await forwarder.start() })
    const db = await client.locate<Database>('com.foo.db')
    forwarder.silence()
    await withStoppedClock(async (advance) => {
      advance(11_000)
      const first = db.write(1)
      // The second call stops waiting for the lookup after half of its timeout, which also ends the wait of
      // the first call
      const second = call(db, { timeout: 1000 })
        .write(2)
        .catch(() => undefined)
      assert.equal(await first, '/db/1')
      await second
      await Promise.all([db.write(3), client.connect<Database>(address, 'com.foo.db').write(4)])
      assert.deepEqual(
        written.filter((each) => each !== 2),
        [1, 3, 4],
      )
    })
  })

  it('with a session stays with a service that has lost its tag, and warns once', async () => {
    const daemon = await serve('/db/1', 'primary')
    class Basket {
      #count = 0
      add(): number {
        return ++this.#count
      }
    }
    daemon.provide('com.foo.basket', Basket, { instance: 'session', methods: { add: {} } })
    await daemon.registered
    const basket = await context({ nameserver: names.address, cache: 0 }).locate<Basket>('com.foo.basket', {
      tags: ['primary'],
    })
    await tag('/db/1', 'draining')
    let count = 0
    await until(async () => (await basket.add()) === ++count && warnings.length > 0)
    assert.equal(await basket.add(), count + 1)
    assert.equal(warnings.length, 1)
    assert.match(warnings[0] ?? '', /no longer matches .*primary/)
  })

  it('with roundRobin uses its instances in turn, whatever other proxies do', async () => {
    const interfaces = ['com.foo.users', 'com.foo.orders']
    for (const name of interfaces) for (const number of [1, 2]) await serve(`/${name}/${number}`, 'any', name)
    const proxies = await Promise.all(
      interfaces.map((name) => com.locate<Database>(name, { balance: 'roundRobin' })),
    )
    const reached: string[] = []
    // Repeat the calls, because an instance that is slow to connect gets no calls for a while
    await until(async () => {
      for (const each of proxies) reached.push(await each.write())
      return new Set(reached.slice(-4)).size === 4
    })
  })
})

describe("a context's nameservers", () => {
  const { context, also } = useFixtures()
  const warnings = recordWarnings('LookupWarning')
  const start = async (options: object = {}): Promise<Nameserver> =>
    also(await Nameserver.start({ address: await freeAddress(), grace: 100, ...options }))

  it('nameserver() uses the next one if the first is down, or shuts down later', async () => {
    const [one, two] = [await start(), await start()]
    const api = context({ nameserver: [await freeAddress(), one.address, two.address] }).nameserver()
    await api.register('tcp://127.0.0.1:1', ['com.foo.db'], '/db')
    assert.equal(await api.count(), 1)
    await one.close()
    assert.equal(await api.count(), 0)
  })

  it('watch() throws once if its filter is refused, and then ends', async () => {
    const changes = context({ nameserver: (await start()).address }).watch({ regex: '/db/(?!test).*' })
    await assert.rejects(changes.next(), BadRequest)
    assert.deepEqual(await changes.next(), { value: undefined, done: true })
  })

  it('watch() warns once if a nameserver rejects the client, and keeps trying', async () => {
    let attempts = 0
    const handshake = (): void => {
      if (++attempts < 3) throw new AccessDenied('Not yet')
    }
    const { address } = await start({ handshake })
    const com = context({ nameserver: address })
    const first = com.watch().next()
    await until(() => attempts >= 3)
    await com.nameserver().register('tcp://127.0.0.1:1', ['com.foo.db'], '/db')
    assert.equal((await first).value?.record.service, '/db')
    assert.deepEqual(
      warnings.map((each) => /Not yet/.test(each)),
      [true],
    )
  })
})

describe('a located proxy with a session', () => {
  const { daemon: start, context, also } = useFixtures()
  const startNameserver = async () => also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address

  it('a proxy with a session stays with a service that has withdrawn the interface', async () => {
    class Basket {
      size(): number {
        return 0
      }
    }
    const nameserver = await startNameserver()
    const startService = async () => {
      const daemon = await start({ nameserver })
      daemon.provide('com.foo.basket', Basket, { instance: 'session', methods: { size: {} } })
      await daemon.registered
      return daemon
    }
    const [first, com] = [await startService(), context({ nameserver })]
    const basket = await com.locate<Basket>('com.foo.basket')
    await startService()
    first.unprovide('com.foo.basket')
    await first.registered
    await assert.rejects(basket.size(), { name: 'Moved' })
    assert.equal(await (await com.locate<Basket>('com.foo.basket')).size(), 0)
  })

  it('a one-way call that has waited for a successor runs in a new session, and the next two-way call fails', async () => {
    class Basket {
      count = 0
      add(): number {
        return ++this.count
      }
    }
    const nameserver = await startNameserver()
    const provide = (daemon: Daemon): Promise<void> => {
      daemon.provide('com.foo.basket', Basket, { instance: 'session', methods: { add: {} } })
      return daemon.registered
    }
    const [first, com] = [await start({ nameserver }), context({ nameserver })]
    await provide(first)
    const basket = await com.locate<Basket>('com.foo.basket')
    await basket.add()
    await first.close()
    await com.lookup('com.foo.basket')
    const warned = once(process, 'warning')
    oneway(basket).add()
    // After two more lookups, the call's own lookup has found no service
    for (const _ of [1, 2]) await com.lookup('com.foo.basket')
    await provide(await start({ nameserver }))
    assert.match(String(await warned), /A call is made in a new session/)
    await assert.rejects(async () => basket.add(), { name: 'SessionExpired' })
    assert.equal(await basket.add(), 2)
  })
})

describe('a located proxy whose service restarts at another address', () => {
  const { daemon: start, context, also } = useFixtures()
  class Basket {
    count = 0
    add(): number {
      return ++this.count
    }
  }

  /** Returns a proxy that has reported the loss of its session, while there is no successor yet. */
  async function loseSession() {
    const nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address
    const startService = async () => {
      const daemon = await start({ nameserver })
      daemon.provide('com.foo.basket', Basket, { instance: 'session', methods: { add: {} } })
      await daemon.registered
      return daemon
    }
    const [first, com] = [await startService(), context({ nameserver })]
    const basket = await com.locate<Basket>('com.foo.basket')
    await basket.add()
    await first.close()
    await com.lookup('com.foo.basket')
    await assert.rejects(async () => basket.add(), { name: 'SessionExpired' })
    return { basket, com, startService }
  }

  it('begins a new session with its next call', async () => {
    const { basket, startService } = await loseSession()
    await startService()
    assert.equal(await basket.add(), 1)
  })

  it('begins a new session with the calls that wait for the successor', async () => {
    const { basket, com, startService } = await loseSession()
    const counts = Promise.all([basket.add(), basket.add(), basket.add()])
    // After two more lookups, the calls wait at the old address
    for (const _ of [1, 2]) await com.lookup('com.foo.basket')
    await startService()
    assert.deepEqual(await counts, [1, 2, 3])
  })

  it('fails again if another proxy has restored the state at a service that is gone, too', async () => {
    const { basket, com, startService } = await loseSession()
    const second = await startService()
    await (await com.locate<Basket>('com.foo.basket')).add()
    await second.close()
    await startService()
    await assert.rejects(async () => basket.add(), { name: 'SessionExpired' })
    assert.equal(await basket.add(), 1)
  })

  it('fails again after such a loss if its call waits for the next service', async () => {
    const { basket, com, startService } = await loseSession()
    const second = await startService()
    await (await com.locate<Basket>('com.foo.basket')).add()
    await second.close()
    await com.lookup('com.foo.basket')
    const failure = assert.rejects(async () => basket.add(), { name: 'SessionExpired' })
    for (const _ of [1, 2]) await com.lookup('com.foo.basket')
    await startService()
    await failure
    assert.equal(await basket.add(), 1)
  })
})
