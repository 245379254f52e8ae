import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { type Context, current, type Daemon, type DaemonOptions, SessionExpired } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('after a lost session', () => {
  const { daemon: start, context } = useFixtures()
  let orders: string[]
  const service = {
    choose: (): void => void current().session.set('currency', 'EUR'),
    currency: (): unknown => current().session.get('currency'),
    order: (item: string): number => orders.push(`${item} ${current().session.get('currency') ?? 'USD'}`),
  }

  /** Returns a proxy that has chosen its currency at a service which has been restarted since. */
  async function connect(com: Context) {
    const serve = async (options: Partial<DaemonOptions> = {}): Promise<Daemon> => {
      const daemon = await start(options)
      daemon.provide('com.foo.shop', service, { sessions: true })
      return daemon
    }
    orders = []
    const first = await serve()
    const shop = com.connect<typeof service>(first.address, 'com.foo.shop')
    await shop.choose()
    await first.close()
    await serve({ address: first.address })
    return shop
  }

  const CONTEXTS: Record<string, (com: Context) => void> = {
    'without a hook': () => undefined,
    'if a hook lets them start one after another': (com) => {
      let previous: Promise<unknown> = Promise.resolve()
      com.use((_, next) => {
        const result = previous.then(() => setImmediate()).then(next)
        previous = result.catch(() => undefined)
        return result
      })
    },
  }
  for (const [title, prepare] of Object.entries(CONTEXTS))
    it(`all calls that were made together fail, ${title}`, async () => {
      const com = context()
      prepare(com)
      const shop = await connect(com)
      await Promise.all(['a', 'b', 'c'].map((item) => assert.rejects(shop.order(item), SessionExpired)))
      await shop.choose()
      await shop.order('d')
      assert.deepEqual(orders, ['d EUR'])
    })

  it('the handler of the error can begin a new session at once', async () => {
    const shop = await connect(context())
    await shop.order('a').catch(() => Promise.all([shop.choose(), shop.order('b')]))
    assert.deepEqual(orders, ['b EUR'])
  })

  it('a hook can begin a new session, and repeat its call', async () => {
    const com = context()
    const shop = await connect(com)
    com.use((_, next) => next().catch(() => shop.choose().then(next)))
    await Promise.all(['a', 'b'].map((item) => shop.order(item)))
    assert.deepEqual(orders.sort(), ['a EUR', 'b EUR'])
  })

  for (const isShared of [false, true])
    it(`a hook can begin a new session before its call${isShared ? ', once for several calls' : ''}`, async () => {
      const com = context()
      const shop = await connect(com)
      const prepare = (): Promise<unknown> => shop.currency().catch(() => shop.choose())
      let shared: Promise<unknown> | undefined
      com.use(async ({ method }, next) => {
        if (method !== 'order') return next()
        if (isShared) shared ??= prepare()
        await (shared ?? prepare())
        return next()
      })
      await Promise.all(['a', 'b'].map((item) => shop.order(item)))
      assert.deepEqual(orders.sort(), ['a EUR', 'b EUR'])
    })

  it('a call that waits in a hook fails, although the program has begun a new session meanwhile', async () => {
    const com = context()
    const shop = await connect(com)
    const gate = Promise.withResolvers<void>()
    com.use(({ args }, next) => (String(args) === 'b' ? gate.promise.then(next) : next()))
    const delayed = shop.order('b')
    await assert.rejects(shop.order('a'), SessionExpired)
    await shop.choose()
    gate.resolve()
    await assert.rejects(delayed, SessionExpired)
    assert.deepEqual(orders, [])
  })
})
