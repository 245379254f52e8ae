import assert from 'node:assert/strict'
import { HttpGateway } from '../../src/http.ts'
import {
  Busy,
  current,
  type Daemon,
  type DaemonOptions,
  Nameserver,
  SessionExpired,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { useStoredNotice } from '../helpers/stored-notice.ts'

const NAME = 'com.foo.shop'

describe('session values that a daemon of version 0.4 reports', () => {
  const { daemon: start, context, also } = useFixtures()
  const report = useStoredNotice()
  const choose = (currency: string): void => void current().session.set('currency', currency)
  const service = {
    store(): void {
      choose('EUR')
      report(NAME)
    },
    read: (): unknown => current().session.get('currency') ?? 'USD',
  }
  let nameserver: string

  beforeEach(async () => {
    nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address
  })

  async function serve(options: Partial<DaemonOptions> = {}): Promise<Daemon> {
    const daemon = await start({ nameserver, ...options })
    daemon.provide(NAME, service, { sessions: false })
    await daemon.registered
    return daemon
  }
  const locate = () => context({ nameserver, balance: 'roundRobin' }).locate<typeof service>(NAME)

  /** Returns the different results of several calls. */
  async function readAll(shop: { read(): PromiseLike<unknown> }): Promise<unknown[]> {
    const results = new Set<unknown>()
    for (let count = 0; count < 6; count++) results.add(await shop.read())
    return [...results].sort()
  }

  it("keep a context's proxies with their service, also after a Busy", async () => {
    let isBusy = false
    for (const each of [await serve(), await serve()])
      each.use((_, next) => {
        if (!isBusy) return next()
        isBusy = false
        throw new Busy('Later', { retry: 1 })
      })
    const com = context({ nameserver, balance: 'roundRobin' })
    const shop = await com.locate<typeof service>(NAME)
    await shop.store()
    isBusy = true
    assert.deepEqual(await readAll(shop), ['EUR'])
    assert.deepEqual(await readAll(await com.locate<typeof service>(NAME)), ['EUR'])
  })

  it('are reported as lost, and calls are then balanced again', async () => {
    const first = await serve()
    const shop = await locate()
    await shop.store()
    await Promise.all([serve(), serve({ handshake: () => choose('CHF') })])
    await first.close()
    await assert.rejects(async () => shop.read(), SessionExpired)
    assert.deepEqual(await readAll(shop), ['CHF', 'USD'])
  })

  it('are reported as lost if the interface is withdrawn', async () => {
    const first = await serve()
    const shop = await locate()
    await shop.store()
    await serve()
    first.unprovide(NAME)
    await assert.rejects(async () => shop.read(), SessionExpired)
    assert.equal(await shop.read(), 'USD')
  })

  it('are reported as lost after a restart at the same address', async () => {
    const first = await serve()
    const shop = context().connect<typeof service>(first.address, NAME)
    await shop.store()
    await first.close()
    await serve({ address: first.address })
    await assert.rejects(async () => shop.read(), SessionExpired)
    assert.equal(await shop.read(), 'USD')
  })

  it('are not shared among the users of a gateway', async () => {
    await serve()
    const { url } = also(await HttpGateway.start({ context: context({ nameserver }) }))
    const post = async (method: string): Promise<number> =>
      (await fetch(`${url}call/${NAME}/${method}`, { method: 'POST' })).status
    assert.deepEqual([await post('store'), await post('read')], [200, 501])
  })
})
