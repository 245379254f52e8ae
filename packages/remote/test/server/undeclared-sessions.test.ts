import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { setImmediate } from 'node:timers/promises'
import { until } from '../../../../test/helpers/until.ts'
import {
  batch,
  current,
  type DaemonOptions,
  expose,
  oneway,
  type ProvideOptions,
  type Remote,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { collect } from '../helpers/serve.ts'
import { recordDeliveryWarnings } from '../helpers/warnings.ts'

const NAME = 'com.foo.shop'
const REFUSAL = {
  type: 'ConfigurationError',
  message: /^com\.foo\.shop uses session values.* sessions: true, or with sessions: false/,
}

const store = (): void => void current().session.set('currency', 'EUR')
const read = (): unknown => current().session.get('currency') ?? 'USD'

const SHOP = {
  store,
  read,
  has: () => current().session.has('currency'),
  size: () => current().session.size,
  insert: () => current().session.getOrInsert('currency', 'EUR'),
  compute: () => current().session.getOrInsertComputed('currency', () => 'EUR'),
  storeLater: () => setImmediate().then(store),
  storeInCallback: () => new Promise((resolve) => process.nextTick(() => resolve(store()))),
  readLater: () => setImmediate().then(read),
  readInCallback: () => new Promise((resolve) => process.nextTick(() => resolve(read()))),
  async *storeInStream() {
    yield store()
  },
  async *readInStream() {
    yield read()
  },
  async *readInStreamCallback() {
    yield await new Promise((resolve) => process.nextTick(() => resolve(read())))
  },
  till: () => expose({ store, read, drawer: async () => expose({ store }) }),
}
type Shop = Remote<typeof SHOP>

describe('an interface that does not declare sessions', () => {
  const { daemon: start, context } = useFixtures()
  const warnings = recordDeliveryWarnings()

  async function serve(options: ProvideOptions<typeof SHOP> = {}, others: Partial<DaemonOptions> = {}) {
    const daemon = await start(others)
    daemon.provide(NAME, SHOP, options)
    daemon.provide('com.foo.login', { store }, { sessions: true })
    const com = context()
    const connect = (name: string): Shop => com.connect<typeof SHOP>(daemon.address, name)
    return { daemon, connect, shop: connect(NAME), login: connect('com.foo.login') }
  }

  const WRITES: Record<string, (shop: Shop) => PromiseLike<unknown>> = {
    'a method': (shop) => shop.store(),
    'an asynchronous method': (shop) => shop.storeLater(),
    'a callback': (shop) => shop.storeInCallback(),
    getOrInsert: (shop) => shop.insert(),
    getOrInsertComputed: (shop) => shop.compute(),
    'a batch': (shop) => batch(shop, (each) => [each.read(), each.store()]),
    'a returned object': async (shop) => (await shop.till()).store(),
    'a chain of returned objects': (shop) => shop.till().drawer().store(),
  }
  for (const [way, write] of Object.entries(WRITES))
    it(`cannot store a value in ${way}, until it has either option`, async () => {
      const { shop } = await serve()
      await assert.rejects(async () => write(shop), REFUSAL)
      await assert.rejects(async () => shop.read(), REFUSAL)
      assert.deepEqual([await shop.size(), warnings], [0, []])

      for (const sessions of [true, false]) {
        const { shop: declared } = await serve({ sessions })
        await write(declared)
        assert.equal(await declared.read(), 'EUR')
      }
    })

  const UNAWAITED_WRITES: Record<string, (shop: Shop) => unknown> = {
    'a one-way call': (shop) => oneway(shop).store(),
    'a generator': (shop) => collect(shop.storeInStream()),
  }
  for (const [way, write] of Object.entries(UNAWAITED_WRITES))
    it(`warns of a value that ${way} stores, and fails its next read`, async () => {
      const { shop } = await serve()
      await write(shop)
      await assert.rejects(async () => shop.read(), REFUSAL)
      await until(() => warnings.length > 0)
      assert.match(warnings.join(), /com\.foo\.shop uses session values.*sessions: true.*only a cache"$/)

      const { shop: declared } = await serve({ sessions: true })
      await write(declared)
      assert.deepEqual([await declared.read(), warnings.length], ['EUR', 1])
    })

  const READS: Record<string, (shop: Shop) => PromiseLike<unknown>> = {
    get: (shop) => shop.read(),
    has: (shop) => shop.has(),
    getOrInsert: (shop) => shop.insert(),
    'an asynchronous method': (shop) => shop.readLater(),
    'a callback': (shop) => shop.readInCallback(),
    'a generator': (shop) => collect(shop.readInStream()),
    "a generator's callback": (shop) => collect(shop.readInStreamCallback()),
    'a returned object': (shop) => shop.till().read(),
  }
  for (const [way, readWith] of Object.entries(READS))
    it(`cannot read another interface's value with ${way}, until it has sessions`, async () => {
      const { daemon, login, shop } = await serve()
      await login.store()
      await assert.rejects(async () => readWith(shop), REFUSAL)
      daemon.use((_, next) => setImmediate().then(next))
      await assert.rejects(async () => readWith(shop), REFUSAL)

      const declared = await serve({ sessions: true })
      await declared.login.store()
      assert.match(String(await readWith(declared.shop)), /^(EUR|true)$/)
    })

  it("reads a handshake's value, but cannot replace it", async () => {
    const { shop } = await serve({}, { handshake: store })
    assert.equal(await shop.read(), 'EUR')
    await assert.rejects(async () => shop.store(), REFUSAL)
  })

  it("reads a hook's value, also in a batch, a stream and a returned object", async () => {
    const { daemon, shop } = await serve()
    daemon.use((_, next) => {
      store()
      return next()
    })
    assert.deepEqual(await batch(shop, (each) => [each.readLater(), each.read()]), ['EUR', 'EUR'])
    assert.deepEqual([await collect(shop.readInStream()), await shop.till().read()], [['EUR'], 'EUR'])
  })

  it('lets its hooks read a login before and after the method, but not store after it', async () => {
    const { daemon, login, shop } = await serve()
    await login.store()
    const seen: unknown[] = []
    daemon.use(async ({ method }, next) => {
      seen.push(read())
      await next()
      seen.push(read())
      if (method === 'has') store()
    })
    await shop.size()
    await assert.rejects(async () => shop.readLater(), REFUSAL)
    assert.deepEqual(seen, ['EUR', 'EUR', 'EUR', 'EUR'])
    await assert.rejects(async () => shop.has(), REFUSAL)
  })

  it("warns if a one-way call's callback reads another interface's value", async () => {
    const { login, shop } = await serve()
    await login.store()
    oneway(shop).readInCallback()
    await until(() => warnings.length > 0)
    assert.match(warnings.join(), /com\.foo\.shop uses session values/)
  })

  it('throws nothing after its call has ended', async () => {
    const { daemon, connect, login } = await serve()
    const gate = Promise.withResolvers<void>()
    let late: Promise<unknown> | undefined
    daemon.provide('com.foo.jobs', {
      read(): void {
        late = gate.promise.then(read)
      },
    })
    await login.store()
    await connect('com.foo.jobs').read()
    gate.resolve()
    assert.equal(await late, 'EUR')
  })

  it("may call a listener that stores a value in another client's session", async () => {
    const { daemon, connect } = await serve()
    const bus = new EventEmitter()
    const subscribe = (): void => {
      const { session } = current()
      bus.on('change', () => session.set('currency', 'CHF'))
    }
    daemon.provide('com.foo.rates', { store: subscribe, read }, { sessions: true })
    daemon.provide('com.foo.news', { publish: () => bus.emit('change') })
    await connect('com.foo.rates').store()
    await context().connect<{ publish(): void }>(daemon.address, 'com.foo.news').publish()
    assert.equal(await connect('com.foo.rates').read(), 'CHF')
  })

  it('checks the reads of at most 1,000 keys, and refuses to store any', async () => {
    const { daemon } = await serve()
    const table = {
      fill(): void {
        for (let key = 0; key <= 1000; key++) current().session.set(String(key), key)
      },
      has: (key: string) => current().session.has(key),
    }
    daemon.provide('com.foo.table', table)
    const proxy = context().connect<typeof table>(daemon.address, 'com.foo.table')
    await assert.rejects(async () => proxy.fill(), /sessions: true/)
    await assert.rejects(async () => proxy.has('999'), /sessions: true/)
    assert.equal(await proxy.has('1000'), false)
  })

  for (const name of ['org.czmq.shop', 'org.pycom.shop'])
    it(`may store values if it is named ${name}`, async () => {
      const { daemon, connect } = await serve()
      daemon.provide(name, SHOP)
      await connect(name).store()
      assert.equal(await connect(name).read(), 'EUR')
    })
})
