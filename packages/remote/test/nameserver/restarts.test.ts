import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  JournalStore,
  MemoryStore,
  NAMESERVER,
  type NameRecord,
  Nameserver,
  type NameserverApi,
  ping,
  type Registering,
  type Remote,
  type Store,
} from '../../src/index.ts'
import { REPLICATION } from '../../src/nameserver/replication.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { record } from '../helpers/records.ts'

const DAY_MS = 86_400_000

describe('a nameserver that restarts', () => {
  const { context, daemon, also } = useFixtures()
  const folder = freshFolder()
  const at = (name: string): string => `ipc://${folder()}/${name}`

  async function start(name: string, peers: string[], store?: Store) {
    // Set `slack` to 0, so that the tests also cover the compaction of the journal
    const journal =
      store ?? (await JournalStore.open(`${folder()}/${name}.journal`, { slack: 0, sync: 'never' }))
    const server = also(
      await Nameserver.start({ address: at(name), peers: peers.map(at), grace: 100, store: journal }),
    )
    return { server, api: context().connect<NameserverApi>(at(name), NAMESERVER) }
  }
  const register = (
    api: Remote<NameserverApi>,
    address: string,
    options: Registering = {},
  ): PromiseLike<object> => api.register(at(address), ['com.foo.db'], '/db', options)

  /** Starts a nameserver whose peer sends a record only when `send` is called. */
  async function startWithSlowPeer(known: NameRecord) {
    const gate = Promise.withResolvers<void>()
    const peer = await daemon({ address: at('peer'), grace: 0 })
    async function* read(): AsyncGenerator<unknown[]> {
      await gate.promise
      yield [{ record: known, left: DAY_MS }]
      yield []
    }
    peer.provide(REPLICATION, { read })
    return { ...(await start('a', ['peer'], new MemoryStore())), send: gate.resolve }
  }
  const draining = (): NameRecord =>
    record('/db', { address: [at('db')], metadata: ['draining'], tagged: true })

  it("learns its peers' records before it accepts changes or reports to watchers", async function () {
    const start = performance.now()
    const { api, send } = await startWithSlowPeer(draining())
    const news = api.follow()
    const renewal = register(api, 'db', { boot: 'boot', metadata: ['ready'] })
    await ping(api)
    send()
    await renewal
    const [renewed] = await api.list()
    const { value } = await (await news).next()
    // Skip the checks if the process has stalled, because the nameserver may then have stopped waiting for
    // its peer
    if (performance.now() - start > 1000) skipWithout(this, 'a second without a stall')
    assert.deepEqual([renewed?.metadata, renewed?.version.epoch], [['draining'], 1])
    assert.deepEqual(
      value.records.map((each: NameRecord) => each.service),
      ['/db'],
    )
  })

  it('restores tags that it learns only after a renewal', async () => {
    const store = new MemoryStore()
    await store.put(draining())
    const first = await start('a', [], new MemoryStore())
    await register(first.api, 'db', { boot: 'boot', metadata: ['ready'] })
    const { api } = await start('b', ['a'], store)
    await until(async () => ((await api.list())[0]?.version.epoch ?? 0) > 1)
    assert.deepEqual((await api.list())[0]?.metadata, ['draining'])
  })

  const removals: Record<string, (api: Remote<NameserverApi>) => PromiseLike<unknown>> = {
    'was removed': (api) => api.unregister('/db'),
    'was removed, and then used by a daemon': async (api) => {
      await api.unregister('/db')
      await register(api, 'new', { boot: 'new', lease: 60_000 })
      await api.unregister('/db')
    },
    'was taken over by a daemon whose lease has ended': (api) =>
      register(api, 'old', { boot: 'new', lease: 60_000 }),
  }
  for (const [what, remove] of Object.entries(removals))
    it(`does not get back a name that ${what} while its peer was down`, async () => {
      const before = await start('a', [])
      await register(before.api, 'old', { lease: DAY_MS })
      const peer = await start('b', ['a'])
      await until(async () => (await peer.api.count()) === 1)
      await peer.server.close()
      await remove(before.api)
      for (let count = 0; count < 10; count++) await before.api.register(at('other'), [], '/other')
      await before.server.close()
      const { now } = Date
      const clock = mock.method(Date, 'now', () => now() + DAY_MS / 2)
      try {
        const both = [await start('a', ['b']), await start('b', ['a'])]
        await until(() => both.every(({ server }) => server.peers.heard === 1))
        for (const { api } of both) assert.deepEqual(await api.list(), [])
      } finally {
        clock.mock.restore()
      }
    })

  it('keeps changed tags if a name is registered again at its address, but not at another', async () => {
    const { api } = await start('a', [])
    const fields = async (): Promise<unknown> =>
      (await api.list()).map(({ metadata, data }) => [metadata, data?.version])
    const registerAt = (address: string, version: number): PromiseLike<object> =>
      api.register(address, [], '/db', { metadata: ['ready'], data: { version } })
    const address = await freeAddress()
    await registerAt(address, 1)
    await api.set_metadata('/db', ['draining'])
    await registerAt(address, 1)
    assert.deepEqual(await fields(), [[['draining'], 1]])
    await registerAt(await freeAddress(), 2)
    assert.deepEqual(await fields(), [[['ready'], 2]])
  })
})
