import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { getBinding } from '../../src/client/proxy.ts'
import { HttpGateway } from '../../src/http.ts'
import {
  batch,
  ConfigurationError,
  current,
  type Daemon,
  type DaemonOptions,
  type LocateOptions,
  method,
  Nameserver,
  oneway,
  type ProvideOptions,
  provides,
  type Remote,
  SessionExpired,
} from '../../src/index.ts'
import { PyroClient, PyroGateway } from '../../src/pyro.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { recordWarnings } from '../helpers/warnings.ts'

const store = (): void => void current().session.set('currency', 'EUR')
const read = (): unknown => current().session.get('currency') ?? 'USD'

const SHOP = {
  store,
  read,
  storeLater: () => setImmediate().then(store),
  readLater: () => setImmediate().then(read),
  async *storeInStream() {
    yield store()
  },
  fail: (): void => assert.fail('closed'),
  failLater: () => Promise.reject(new Error('closed')),
  values: () => current().session,
  get owner(): string {
    return 'us'
  },
}
type Shop = Remote<typeof SHOP>

/** Returns the different results of several calls. */
async function readAll(shop: { read(): PromiseLike<unknown> }): Promise<unknown[]> {
  const results = new Set<unknown>()
  for (let count = 0; count < 6; count++) results.add(await shop.read())
  return [...results].sort()
}

describe('the values of a session', () => {
  const { daemon: start, context, also } = useFixtures()
  const warnings = recordWarnings('LookupWarning')
  let nameserver: string
  let name: string
  let testCount = 0

  beforeEach(async () => {
    nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address
    // A process warns once for each name
    name = `com.foo.shop${testCount++}`
  })

  async function serve(
    options: ProvideOptions<typeof SHOP> = {},
    others: Partial<DaemonOptions> = {},
  ): Promise<Daemon> {
    const daemon = await start({ nameserver, ...others })
    daemon.provide(name, SHOP, options)
    await daemon.registered
    return daemon
  }
  const serveTwice = (...args: Parameters<typeof serve>): Promise<[Daemon, Daemon]> =>
    Promise.all([serve(...args), serve(...args)])
  const locate = (options: LocateOptions = {}): Promise<Shop> =>
    context({ nameserver, balance: 'roundRobin' }).locate<typeof SHOP>(name, options)

  describe('with sessions: true', () => {
    it('reach all calls of a proxy of a plain object', async () => {
      await serveTwice({ sessions: true })
      const shop = await locate()
      await shop.store()
      assert.deepEqual([await readAll(shop), await readAll(await locate()), warnings], [['EUR'], ['USD'], []])
    })

    it('reach all calls of a class that declares the option', async () => {
      @provides(name, { sessions: true })
      class Till {
        @method read(): unknown {
          return read()
        }
        @method store(): void {
          store()
        }
      }
      for (const daemon of [await start({ nameserver }), await start({ nameserver })]) {
        daemon.provide(Till, { instance: 'percall' })
        await daemon.registered
      }
      const shop = await locate()
      await shop.store()
      assert.deepEqual(await readAll(shop), ['EUR'])
    })

    it('are reported as lost, once, if their service ends', async () => {
      const first = await serve({ sessions: true })
      const shop = await locate()
      await shop.store()
      await serve({ sessions: true })
      await first.close()
      await assert.rejects(async () => shop.read(), SessionExpired)
      assert.equal(await shop.read(), 'USD')
    })

    it('are kept for a client of ZeroJSON 1.0', async () => {
      const { address } = await serve({ sessions: true })
      const shop = context().connect<typeof SHOP>(address, name, { version: '1.0' })
      await shop.store()
      assert.equal(await shop.read(), 'EUR')
    })

    it('are kept for the HTTP gateway', async () => {
      await serveTwice({ sessions: true })
      const { url } = also(
        await HttpGateway.start({ context: context({ nameserver, balance: 'roundRobin' }) }),
      )
      const post = async (member: string): Promise<string> =>
        (await fetch(`${url}call/${name}/${member}`, { method: 'POST' })).text()
      await post('store')
      assert.deepEqual(await readAll({ read: () => post('read').then(JSON.parse) }), ['EUR'])
    })
  })

  it('cannot be declared with a string', () =>
    assert.rejects(serve({ sessions: 'true' as never }), ConfigurationError))

  describe('cause one warning if calls are balanced', () => {
    const ways: Record<string, (shop: Shop) => unknown> = {
      'a method': (shop) => shop.store(),
      'an asynchronous method': (shop) => shop.storeLater(),
      'a one-way call': (shop) => oneway(shop).store(),
      'a batch': (shop) => batch(shop, (each) => [each.read(), each.store()]),
      'a generator': async (shop) => {
        for await (const _ of shop.storeInStream());
      },
    }
    for (const [way, storeWith] of Object.entries(ways))
      it(`after ${way} has stored one`, async () => {
        await serveTwice()
        for (const shop of [await locate(), await locate()]) {
          await storeWith(shop)
          assert.deepEqual(await readAll(shop), ['EUR', 'USD'])
        }
        assert.equal(warnings.length, 1)
        assert.match(
          warnings[0] ?? '',
          /^com\.foo\.shop\d+ keeps state .* sessions: true .* sessions: false$/,
        )
      })

    it("after a method behind a hook has replaced a handshake's value", async () => {
      const handshake = (): void => void current().session.set('currency', 'USD')
      for (const each of await serveTwice({ methods: { owner: {} } }, { handshake }))
        each.use((_, next) => setImmediate().then(next))
      const shop = await locate()
      await shop.storeLater()
      assert.equal(getBinding(shop).route.getMemberKind?.('owner'), 'attribute')
      assert.deepEqual([await readAll(shop), warnings.length], [['EUR', 'USD'], 1])
    })

    it('after a generator behind a hook has stored one', async () => {
      for (const each of await serveTwice()) each.use((_, next) => next())
      const shop = await locate()
      for await (const _ of shop.storeInStream());
      assert.deepEqual([await readAll(shop), warnings.length], [['EUR', 'USD'], 1])
    })

    it('by a proxy that was located before the interface had sessions', async () => {
      const daemons = await serveTwice()
      const shop = await locate()
      for (const each of daemons) {
        each.unprovide(name)
        each.provide(name, { read }, { sessions: true })
      }
      await readAll(shop)
      assert.equal(warnings.length, 1)
    })
  })

  describe('cause no warning', () => {
    afterEach(() => assert.deepEqual(warnings, []))

    it('with one service, even if another replaces it', async () => {
      const first = await serve()
      const shop = await locate()
      await shop.store()
      assert.deepEqual(await shop.values(), new Map([['currency', 'EUR']]))
      await first.close()
      await serve()
      assert.deepEqual(await readAll(shop), ['USD'])
    })

    it('for proxies of one context that each keep to one service', async () => {
      const services = (await serveTwice()).map(({ service }) => ({ service }))
      const com = context({ nameserver })
      for (const options of [...services, { balance: { sticky: 'a' } }]) {
        const shop = await com.locate<typeof SHOP>(name, options)
        await shop.store()
        assert.deepEqual(await readAll(shop), ['EUR'])
      }
    })

    it('if a handshake stores them', async () => {
      await serveTwice({}, { handshake: store })
      assert.deepEqual(await readAll(await locate()), ['EUR'])
    })

    it('if a hook stores them before the method', async () => {
      for (const daemon of await serveTwice())
        daemon.use((_, next) => {
          store()
          return next()
        })
      const shop = await locate()
      await Promise.allSettled([shop.readLater(), shop.fail(), shop.failLater()])
      await batch(shop, (each) => [each.readLater(), each.read(), each.read()])
      assert.deepEqual(await readAll(shop), ['EUR'])
    })

    it('with sessions: false, which keeps calls balanced', async () => {
      await serveTwice({ sessions: false })
      const shop = await locate()
      await shop.store()
      assert.deepEqual(await readAll(shop), ['EUR', 'USD'])
    })
  })

  it('stay with a proxy of the Pyro gateway when other services join', async () => {
    await serve()
    const gateway = also(await PyroGateway.start({ context: context({ nameserver }), port: 0 }))
    const shops = Array.from({ length: 10 }, () =>
      also(new PyroClient({ timeout: 90_000, connectTimeout: 60_000 })).proxy<typeof SHOP>(gateway.uri(name)),
    )
    for (const shop of shops) await shop.store()
    await serveTwice()
    await withStoppedClock(async (advance) => {
      advance(10_001)
      for (const shop of shops) assert.deepEqual(await readAll(shop), ['EUR'])
    })
  })

  it('do not hold back a proxy of the Pyro gateway that has stored none', async () => {
    await serve()
    const gateway = also(await PyroGateway.start({ context: context({ nameserver }), port: 0 }))
    const shops = Array.from({ length: 20 }, () =>
      also(new PyroClient({ timeout: 90_000, connectTimeout: 60_000 })).proxy<typeof SHOP>(gateway.uri(name)),
    )
    for (const shop of shops) await shop.read()
    await serveTwice({}, { handshake: store })
    await withStoppedClock(async (advance) => {
      advance(10_001)
      assert.ok((await Promise.all(shops.map((shop) => shop.read()))).includes('EUR'))
    })
  })
})
