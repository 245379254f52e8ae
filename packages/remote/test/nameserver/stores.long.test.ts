import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import {
  appendFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  Context,
  EtcdStore,
  JournalStore,
  MemoryStore,
  NAMESERVER,
  type NameChange,
  Nameserver,
  type NameserverApi,
  type Store,
  StoreError,
} from '../../src/index.ts'
import { describeEtcd } from '../helpers/etcd.ts'
import { LONG_TIMEOUTS } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { record } from '../helpers/records.ts'

const services = (store: Store): string[] =>
  store
    .list()
    .map((each) => each.service)
    .sort()

/** Stores a record that expires soon. Doubles the lease if it ends before the record is stored. */
async function putShortLived(store: Store, service: string, lease: number): Promise<void> {
  let isStored = false
  const stop = store.watch((change) => {
    isStored ||= change.type === 'registered' && change.record.service === service
  })
  for (let time = lease; !isStored; time *= 2)
    await store.put(record(service, { expires: Date.now() + time, lease: time })).catch((error: unknown) => {
      if (!(error instanceof StoreError && error.message.includes('lease not found'))) throw error
    })
  stop()
}

/** Defines the tests that every store must pass. */
function defineStoreTests(open: () => Promise<Store>): void {
  let store: Store
  beforeEach(async () => {
    store = await open()
  })
  afterEach(() => store.close())

  it('reports changes until the watcher is stopped', async () => {
    const changes: NameChange['type'][] = []
    const stop = store.watch(({ type }) => changes.push(type))
    assert.equal(await store.put(record('a')), true)
    assert.equal(await store.put(record('a', { expires: Date.now() + 70_000 })), true)
    assert.equal(await store.put(record('a', { metadata: ['x'] })), true)
    assert.deepEqual(store.get('a')?.metadata, ['x'])
    assert.equal(await store.delete('a'), true)
    assert.equal(await store.delete('a'), false)
    stop()
    await store.put(record('a'))
    assert.deepEqual(changes, ['registered', 'changed', 'gone'])
  })

  it('applies a conditional put() or delete() only if the stored record matches the expected one', async () => {
    const [first, second] = [1, 2].map((count) => record('a', { version: { epoch: 1, count, origin: '' } }))
    assert(first && second)
    assert.equal(await store.put(first, null), true)
    assert.equal(await store.put(second, null), false)
    assert.equal(await store.put(second, second), false)
    assert.equal(await store.put(second, first), true)
    assert.equal(await store.delete('a', first), false)
    assert.equal(store.get('a')?.version.count, 2)
    assert.equal(await store.delete('a', second), true)
    assert.equal(await store.put(first, second), false)
    assert.deepEqual(store.list(), [])
  })

  it('gives a free name to exactly one of many concurrent writers', async () => {
    const attempts = Array.from({ length: 20 }, (_, each) =>
      store.put(record('a', { boot: String(each), version: { epoch: each, count: 0, origin: '' } }), null),
    )
    const results = await Promise.all(attempts)
    assert.equal(results.filter((each) => each).length, 1)
    assert.equal(store.get('a')?.boot, String(results.indexOf(true)))
  })

  it('stores many names with arbitrary characters', async () => {
    const names = Array.from({ length: 200 }, (_, each) => `/com/foo/${each}/\n"\u{1f600}\\\u2028`)
    await Promise.all(names.map((each) => store.put(record(each))))
    assert.deepEqual(new Set(store.list().map((each) => each.service)), new Set(names))
  })

  it('removes expired records, and notifies watchers', async () => {
    const gone: string[] = []
    store.watch(({ type, record: { service } }) => type === 'gone' && gone.push(service))
    await store.put(record('late', { expires: Date.now() + 600_000 }))
    await putShortLived(store, 'soon', 30)
    await until(() => !store.get('soon') && gone.includes('soon'))
    assert.deepEqual(
      store.list().map((each) => each.service),
      ['late'],
    )
    assert.equal(await store.put(record('soon'), null), true)
  })

  it('can be closed twice', async () => {
    await store.close()
    await store.close()
  })
}

describe('MemoryStore', () => {
  defineStoreTests(async () => new MemoryStore())
})

describe('JournalStore', function () {
  this.timeout(180_000)
  const folder = freshFolder()
  const path = (): string => join(folder(), 'names')
  describe('as a Store', () => defineStoreTests(() => JournalStore.open(path())))

  describe('as a Store, with periodic sync', () =>
    defineStoreTests(() => JournalStore.open(path(), { sync: 5 })))

  it('restores its records when it is reopened', async () => {
    const first = await JournalStore.open(path())
    await first.put(record('a', { metadata: ['x'] }))
    await first.put(record('b'))
    const soon = Date.now() + 20
    await first.put(record('c', { expires: soon }))
    await first.delete('b')
    await first.close()
    await until(() => Date.now() > soon)
    const second = await JournalStore.open(path())
    assert.deepEqual(services(second), ['a'])
    assert.deepEqual(second.get('a')?.metadata, ['x'])
    await second.close()
  })

  it('loses only the last record if the file ends in a truncated line', async () => {
    const first = await JournalStore.open(path())
    await first.put(record('a'))
    const before = readFileSync(path()).length
    await first.put(record('b'))
    await first.close()
    const whole = readFileSync(path())
    for (const size of [before + 1, before + 9, whole.length - 2, whole.length - 1]) {
      writeFileSync(path(), whole)
      truncateSync(path(), size)
      const store = await JournalStore.open(path())
      assert.deepEqual(services(store), ['a'], String(size))
      await store.put(record('c'))
      await store.close()
      const again = await JournalStore.open(path())
      assert.deepEqual([services(again), again.damaged], [['a', 'c'], 0])
      await again.close()
    }
  })

  it('starts a new journal if the header line is incomplete', async () => {
    writeFileSync(path(), 'czmq-na')
    const store = await JournalStore.open(path())
    await store.put(record('a'))
    await store.close()
    assert.match(readFileSync(path(), 'utf8'), /^czmq-names 1\n[\da-f]{8} \{/)
  })

  it('skips and counts damaged lines', async () => {
    const first = await JournalStore.open(path())
    for (const each of ['a', 'b', 'c']) await first.put(record(each))
    await first.close()
    writeFileSync(path(), readFileSync(path(), 'utf8').replace('"service":"b"', '"service":"x"'))
    appendFileSync(path(), 'nonsense\n\n')
    const store = await JournalStore.open(path())
    assert.deepEqual([services(store), store.damaged], [['a', 'c'], 3])
    await store.close()
  })

  it('rejects a 3 GiB file that is not a journal with EBADMSG, without reading all of it', async () => {
    writeFileSync(path(), 'a film')
    // The file is larger than Node can read at once
    truncateSync(path(), 3 * 2 ** 30)
    await assert.rejects(JournalStore.open(path()), { name: 'StoreError', reason: 'EBADMSG' })
  })

  it('does not modify a file that is not a journal', async () => {
    writeFileSync(path(), 'the only copy of a novel')
    await assert.rejects(JournalStore.open(path()), { name: 'StoreError', reason: 'EBADMSG' })
    assert.equal(readFileSync(path(), 'utf8'), 'the only copy of a novel')
    await assert.rejects(JournalStore.open(join(folder(), 'missing', 'names')), { reason: 'ENOENT' })
    await assert.rejects(JournalStore.open(folder()), StoreError)
    assert.deepEqual(readdirSync(folder()), ['names'])
  })

  it('rejects a second open() with ELOCKED, even through a symlink or a differently spelt path', async () => {
    const store = await JournalStore.open(path())
    symlinkSync(path(), join(folder(), 'other'))
    for (const each of [path(), join(folder(), 'other'), `${folder()}/./names`])
      await assert.rejects(JournalStore.open(each), { reason: 'ELOCKED' }, each)
    await store.close()
    await (await JournalStore.open(path())).close()
  })

  it('compacts its journal', async () => {
    const store = await JournalStore.open(path(), { slack: 20, sync: 'never' })
    for (let each = 0; each < 500; each++) await store.put(record(`${each % 3}`, { boot: String(each) }))
    const lines = readFileSync(path(), 'utf8').split('\n').length
    assert(lines < 60, String(lines))
    await store.close()
    const again = await JournalStore.open(path())
    assert.deepEqual(
      again
        .list()
        .map((each) => each.boot)
        .sort(),
      ['497', '498', '499'],
    )
    await again.close()
    assert(!existsSync(`${path()}.new`))
  })

  it('keeps all acknowledged writes after kill −9, and takes over the stale lock', async () => {
    const child = startTypeScript(join(import.meta.dirname, '../helpers/journal.ts'), [path()])
    const acknowledged: string[] = []
    while (acknowledged.length < 300) acknowledged.push(await child.readLine())
    await assert.rejects(JournalStore.open(path()), { reason: 'ELOCKED' })
    await child.close()
    const store = await JournalStore.open(path())
    const kept = new Set(services(store))
    assert.deepEqual(
      acknowledged.filter((each) => !kept.has(each)),
      [],
    )
    assert.equal(store.damaged, 0)
    await store.close()
  })

  it('ignores a lock file from an earlier boot, even if the recorded pid is in use', async () => {
    const store = await JournalStore.open(path())
    const lock = readFileSync(`${path()}.lock`, 'utf8')
    await store.close()
    writeFileSync(`${path()}.lock`, lock)
    await assert.rejects(JournalStore.open(path()), { reason: 'ELOCKED' })
    writeFileSync(`${path()}.lock`, lock.replace(/[^ ]+$/, '6a3a4b8e-0000-4000-8000-000000000000'))
    await (await JournalStore.open(path())).close()
    // A lock file may lack the boot id
    writeFileSync(`${path()}.lock`, lock.replace(/ [^ ]+$/, ''))
    await assert.rejects(JournalStore.open(path()), { reason: 'ELOCKED' })
  })

  it('stops writing after another process has taken its lock', async () => {
    const store = await JournalStore.open(path())
    await store.put(record('a'))
    writeFileSync(`${path()}.lock.new`, '1 - other')
    spawnSync('mv', [`${path()}.lock.new`, `${path()}.lock`])
    await assert.rejects(store.put(record('b')), { reason: 'ELOCKED' })
    assert.equal(store.get('b'), undefined)
    await store.close()
    assert(existsSync(`${path()}.lock`))
  })

  it('stops writing even if the new lock file has the inode of its own', async () => {
    const store = await JournalStore.open(path())
    writeFileSync(`${path()}.lock`, '1 - other')
    await assert.rejects(store.put(record('a')), { reason: 'ELOCKED' })
    await store.close()
  })

  itOnLinux('reports a full disk without losing data, and resumes when space is free', async function () {
    const script = `mkdir ${folder()}/disk && mount -t tmpfs -o size=64k tmpfs ${folder()}/disk && exec "$@"`
    const isRoot = spawnSync('unshare', ['-m', 'sh', '-c', script, 'sh', 'true']).status === 0
    if (!isRoot) skipWithout(this, 'root')
    spawnSync('rmdir', [`${folder()}/disk`])
    const child = spawnSync(
      'unshare',
      [
        '-m',
        'sh',
        '-c',
        script,
        'sh',
        process.execPath,
        '--import',
        'tsx',
        join(import.meta.dirname, '../helpers/journal.ts'),
        `${folder()}/disk/names`,
        'fill',
      ],
      { encoding: 'utf8', timeout: 150_000 },
    )
    assert.equal(child.stderr, '')
    assert.match(child.stdout, /^full: ENOSPC\nnothing lost: true\nroom again: true\nthe same again: true\n$/)
  })
})

describeEtcd('EtcdStore', function (etcd) {
  this.timeout(180_000)
  describe('as a Store', () => defineStoreTests(() => etcd().fresh()))

  it('keeps two sets of names apart with the option that the error for an unknown one lists', async () => {
    /** Resolves to whether a store under `/test/b/` sees the name of a store under `/test/a/`. */
    async function sharesNames(option: string): Promise<boolean> {
      const open = (prefix: string): Promise<EtcdStore> =>
        EtcdStore.open({ endpoints: etcd().endpoint, timeout: 60_000, [option]: prefix })
      const one = await open('/test/a/')
      await one.put(record('a'))
      await one.close()
      const other = await open('/test/b/')
      const isShared = other.get('a') !== undefined
      await other.close()
      return isShared
    }

    await assert.rejects(
      sharesNames('namespace'),
      /no option 'namespace'\. Use only these: endpoints, prefix, timeout$/,
    )
    assert.equal(await sharesNames('prefix'), false)
  })

  it('gives a name to exactly one of several nameservers that compete for it', async () => {
    const stores = [await etcd().fresh(), await etcd().open(), await etcd().open()]
    const results = await Promise.all(
      stores.map((each, index) => each.put(record('a', { boot: String(index) }), null)),
    )
    assert.equal(results.filter((each) => each).length, 1)
    for (const each of stores) await until(() => each.get('a')?.boot === String(results.indexOf(true)))
    for (const each of stores) await each.close()
  })

  it('notifies all watchers, and expires a record even after the store that wrote it has closed', async () => {
    const [one, other] = [await etcd().fresh(), await etcd().open()]
    const seen: string[] = []
    other.watch(({ type, record: { service } }) => seen.push(`${type} ${service}`))
    await one.put(record('a'))
    await one.put(record('a', { metadata: ['x'] }))
    await one.delete('a')
    await putShortLived(one, 'b', 1000)
    await one.close()
    await until(() => seen.length >= 5)
    assert.deepEqual(seen, ['registered a', 'changed a', 'gone a', 'registered b', 'gone b'])
    const later = await etcd().open()
    assert.equal(later.get('a'), undefined)
    for (const each of [other, later]) await each.close()
  })

  it('keeps a name with a shorter lease in its copy for 15 s', async () => {
    const store = await etcd().fresh()
    const start = Date.now()
    await store.put(record('a', { lease: 14_000 }))
    assert.ok((store.get('a')?.expires ?? 0) >= start + 15_000)
    await store.close()
  })

  it('serves cached reads and rejects writes while etcd is down, then recovers', async () => {
    const [one, other] = [await etcd().fresh(), await etcd().open()]
    await one.put(record('a'))
    await until(() => other.get('a') !== undefined)
    await etcd().kill()
    assert.equal(other.get('a')?.service, 'a')
    await assert.rejects(one.put(record('b')), { name: 'StoreError', reason: 'ECONNREFUSED' })
    await assert.rejects(EtcdStore.open({ endpoints: etcd().endpoint }), { reason: 'ECONNREFUSED' })
    assert.equal(one.get('b'), undefined)
    await etcd().start()
    await one.put(record('c'))
    await until(() => other.get('c') !== undefined)
    for (const each of [one, other]) await each.close()
  })

  it('reloads all records after etcd has compacted its history', async () => {
    const store = await etcd().fresh()
    await store.put(record('a'))
    await store.put(record('b'))
    await etcd().kill()
    await etcd().start()
    const { prefix } = etcd()
    const key = (name: string) => Buffer.from(prefix + name).toString('base64')
    const value = Buffer.from(JSON.stringify(record('c'))).toString('base64')
    await etcd().ask('kv/deleterange', { key: key('a') })
    const put = (await etcd().ask('kv/put', { key: key('c'), value })) as { header: { revision: string } }
    await etcd().ask('kv/compaction', { revision: put.header.revision })
    await until(() => store.get('c') !== undefined && store.get('a') === undefined)
    assert.deepEqual(services(store), ['b', 'c'])
    await store.close()
  })

  it('ignores invalid values under its prefix', async () => {
    const store = await etcd().fresh()
    const put = (name: string, text: string) =>
      etcd().ask('kv/put', { key: base64(etcd().prefix + name), value: base64(text) })
    const base64 = (text: string) => Buffer.from(text).toString('base64')
    for (const text of ['nonsense', '{}', 'null', JSON.stringify(record('other'))]) await put('x', text)
    await put('last', JSON.stringify(record('last')))
    await until(() => store.get('last') !== undefined)
    assert.deepEqual(services(store), ['last'])
    await store.close()
  })

  it('does not extend the lease of a name whose tags are set', async () => {
    const names = await Nameserver.start({ address: 'tcp://127.0.0.1:*', store: await etcd().fresh() })
    const com = new Context({ ...LONG_TIMEOUTS, nameserver: names.address })
    const key = Buffer.from(`${etcd().prefix}/x`).toString('base64')
    const readLease = async (): Promise<unknown> =>
      ((await etcd().ask('kv/range', { key })) as { kvs: { lease: string }[] }).kvs[0]?.lease
    try {
      await com.nameserver().register('tcp://127.0.0.1:1', ['com.foo'], '/x', { lease: 600_000 })
      const lease = await readLease()
      await com.nameserver().set_metadata('/x', ['draining'])
      assert.equal(await readLease(), lease)
    } finally {
      await com.close()
      await names.close()
    }
  })

  it('can be shared by two nameservers', async () => {
    const heartbeat = { timeout: 60_000 }
    const options = { address: 'tcp://127.0.0.1:*', grace: 100, heartbeat }
    const servers = [
      await Nameserver.start({ ...options, store: await etcd().fresh() }),
      await Nameserver.start({ ...options, store: await etcd().open() }),
    ]
    const nameserver = servers.map((each) => each.address)
    const com = new Context({ nameserver, heartbeat, timeout: 60_000, connectTimeout: 60_000 })
    const [one, two] = servers.map((each) => com.connect<NameserverApi>(each.address, NAMESERVER))
    assert(one && two)
    const register = (who: typeof one, boot: string) =>
      who.register(`tcp://${boot}`, ['com.foo'], '/x', { boot, safe: true })
    const results = await Promise.allSettled([register(one, 'a'), register(two, 'b')])
    assert.deepEqual(results.map((each) => each.status).sort(), ['fulfilled', 'rejected'])
    const end = Date.now() + 30_000
    for (const each of [one, two])
      while ((await each.lookup('com.foo')).length === 0) assert(Date.now() < end)
    assert.equal(await two.unregister('/x'), true)
    await com.close()
    for (const each of servers) await each.close()
  })
})
