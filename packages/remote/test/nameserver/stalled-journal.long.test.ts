import assert from 'node:assert/strict'
import { type FileHandle, open } from 'node:fs/promises'
import { join } from 'node:path'
import { mock } from 'node:test'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  JournalStore,
  NAMESERVER,
  Nameserver,
  type NameserverApi,
  type NameserverOptions,
  type Registering,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const LEASE_MS = 3_600_000

describe('a nameserver whose disk does not respond', () => {
  let now = 0
  let recover = (): void => undefined
  beforeEach(() => {
    now = Date.now()
    mock.method(Date, 'now', () => now)
  })
  // This must precede the fixtures' cleanup, because a nameserver closes only after its writes
  afterEach(() => {
    recover()
    mock.restoreAll()
  })
  const { also, context } = useFixtures()
  const folder = freshFolder()
  const path = (): string => join(folder(), 'names')

  /** Makes every flush wait for `recover`. Resolves to a function that returns whether a flush has begun. */
  async function stall(): Promise<() => boolean> {
    const handle = await open(path())
    await handle.close()
    const { promise, resolve } = Promise.withResolvers<void>()
    recover = resolve
    const flush = mock.method(Object.getPrototypeOf(handle) as FileHandle, 'datasync', () => promise)
    return () => flush.mock.callCount() > 0
  }

  async function start(options?: Partial<NameserverOptions>) {
    const heartbeat = { timeout: 60_000 }
    const server = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', heartbeat, ...options }))
    const api = context().connect<NameserverApi>(server.address, NAMESERVER)
    const register = async (service: string, more?: Registering): Promise<unknown> =>
      api.register('tcp://127.0.0.1:1', ['com.foo.thing'], service, { boot: 'a', lease: LEASE_MS, ...more })
    const list = async (): Promise<string[]> =>
      (await api.list()).map(({ service, metadata }) => [service, ...metadata].join(' ')).sort()
    const expiryOf = async (service: string) => (await api.lookup(service))[0]?.expires
    return { server, api, register, list, expiryOf }
  }

  const startWithJournal = async (peers: string[] = []) =>
    start({ peers, store: await JournalStore.open(path()) })

  for (const share of [1 / 3, 1 / 2, 0.9])
    it(`keeps a name and its tags that are renewed after ${share.toFixed(2)} leases, and lets another expire`, async () => {
      const { server, api, register, list } = await startWithJournal()
      for (const each of ['/exited', '/running']) await register(each)
      await api.set_metadata('/running', ['blue'])
      const changes = (await api.watch({ prefix: '/running' }))[Symbol.asyncIterator]()
      await changes.next()
      await stall()
      const renewals: Promise<unknown>[] = []
      for (let round = 0; round < 7; round++) {
        now += share * LEASE_MS
        renewals.push(register('/running'))
        assert((await list()).includes('/running blue'), `the name is missing in round ${round}`)
      }
      assert.deepEqual(await list(), ['/running blue'])

      recover()
      await Promise.all(renewals)
      await api.set_metadata('/running', ['green'])
      assert.equal((await changes.next()).value?.type, 'changed')
      const records = await api.list()
      await server.close()
      assert.deepEqual(also(await JournalStore.open(path())).list(), records)
    })

  it('acknowledges no write, and shows no new name or change, until the disk responds', async () => {
    const { register, list, expiryOf } = await startWithJournal()
    await register('/old')
    await stall()
    let acknowledged = 0
    const writes: Promise<unknown>[] = []
    for (let round = 0; round < 4; round++) {
      now += LEASE_MS / 3
      for (const each of ['/old', '/new'])
        writes.push(register(each, { metadata: ['changed'] }).then(() => acknowledged++))
      assert.deepEqual(await list(), ['/old'])
    }
    assert.equal(acknowledged, 0)
    recover()
    await Promise.all(writes)
    assert.deepEqual(await list(), ['/new changed', '/old changed'])
    assert.equal(await expiryOf('/old'), now + LEASE_MS)
  })

  it('shortens a lease that has waited behind a renewal', async () => {
    const { register, expiryOf } = await startWithJournal()
    await register('/name')
    await stall()
    const writes = [2 * LEASE_MS, 60_000].map((lease) => register('/name', { lease }))
    await until(async () => (await expiryOf('/name')) === now + 2 * LEASE_MS)
    recover()
    await Promise.all(writes)
    assert.equal(await expiryOf('/name'), now + 60_000)
  })

  it('stores a removal that has waited behind renewals', async () => {
    const { server, api, register } = await startWithJournal()
    await register('/name')
    await stall()
    const writes = [2, 3].map((leases) => register('/name', { lease: leases * LEASE_MS }))
    const removal = api.unregister('/name')
    assert.equal(await api.count(), 1)
    recover()
    await Promise.all([...writes, removal])
    assert.equal(await api.count(), 0)
    await server.close()
    assert.deepEqual(also(await JournalStore.open(path())).list(), [])
  })

  it('keeps a name that is renewed only with its peer', async () => {
    const peer = await start()
    for (const each of ['/exited', '/running']) await peer.register(each)
    const stalled = await startWithJournal([peer.server.address])
    await until(() => stalled.server.peers.heard === 1)
    const isFlushing = await stall()
    await peer.register('/new')
    await until(isFlushing)
    for (let round = 0; round < 2; round++) {
      now += 0.75 * LEASE_MS
      for (const each of ['/new', '/running']) await peer.register(each)
      await until(async () => (await stalled.expiryOf('/running')) === now + LEASE_MS, { interval: 50 })
    }
    assert.deepEqual(await stalled.list(), ['/running'])
    recover()
    await until(async () => (await stalled.list()).join() === '/new,/running')
  })
})
