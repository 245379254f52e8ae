import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { mock } from 'node:test'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { describeOnLinux } from '../../../../test/helpers/linux.ts'
import { until } from '../../../../test/helpers/until.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import {
  type JournalOptions,
  JournalStore,
  NAMESERVER,
  type NameRecord,
  Nameserver,
  type NameserverApi,
  type Registering,
  type Store,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { record } from '../helpers/records.ts'

/** Makes the journal's writes fail, and resolves to a function that undoes that. */
type Failure = () => Promise<() => void>

const HOUR_MS = 3_600_000
const REFUSAL = /cannot be written|can no longer be written|already using the file/
const SETTINGS: JournalOptions[] = [{ sync: 'always' }, { sync: 'never', slack: 0 }, { sync: 1000, slack: 3 }]

const summarise = (records: NameRecord[]): string[] =>
  records.map(({ service, metadata }) => [service, ...metadata].join(' ')).sort()

describeOnLinux('a nameserver between two peers, whose journal fails', () => {
  const { also, context } = useFixtures()
  const folder = freshFolder()
  const path = (): string => `${folder()}/journal`

  const fillDisk: Failure = async () => {
    const limit = (...args: string[]) => String(execFileSync('prlimit', [`--pid=${process.pid}`, ...args]))
    const before = limit('--fsize', '--output=SOFT', '--noheadings').trim()
    limit('--fsize=0:')
    return () => void limit(`--fsize=${before}:`)
  }
  const takeLock: Failure = async () => {
    const lock = readFileSync(`${path()}.lock`)
    writeFileSync(`${path()}.lock`, '1 - other')
    return () => writeFileSync(`${path()}.lock`, lock)
  }
  // A disk with open files becomes read-only only after a fault of the hardware
  const makeReadOnly: Failure = async () => {
    const handle = await open(path())
    await handle.close()
    for (const name of ['write', 'truncate'] as const)
      mock.method(Object.getPrototypeOf(handle) as FileHandle, name, () =>
        Promise.reject(Object.assign(new Error('read-only file system'), { code: 'EROFS' })),
      )
    return () => mock.restoreAll()
  }

  /** Runs `action` during a failure, and checks that the nameserver warns once. */
  async function during(failure: Failure, action: () => Promise<unknown>): Promise<void> {
    const undo = await failure()
    const codes = (await collectWarnings(action).finally(undo)).map(({ code }) => code)
    assert.deepEqual(codes, ['CZMQ_REMOTE_UNWRITABLE_JOURNAL'])
  }

  async function start(name: string, peers: string[], store?: Store) {
    const [address, heartbeat] = [`ipc://${folder()}/${name}`, { timeout: 60_000 }]
    const server = also(
      await Nameserver.start({ address, peers, heartbeat, grace: 0, ...(store && { store }) }),
    )
    const api = context().connect<NameserverApi>(address, NAMESERVER)
    const register = (service: string, options?: Registering) =>
      api.register('tcp://127.0.0.1:1', ['com.foo.thing'], service, {
        boot: 'boot',
        lease: HOUR_MS,
        ...options,
      })
    const waitFor = (names: string[]) =>
      until(async () => summarise(await api.list()).join() === names.join())
    const isRenewed = async (service: string) =>
      (await api.lookup(service)).some(({ expires }) => expires > Date.now() + HOUR_MS)
    return { server, address, api, register, waitFor, isRenewed }
  }

  /** Starts three nameservers. The last one hears of the first only through the one with the journal. */
  async function startChain(options?: JournalOptions, records: NameRecord[] = []) {
    const store = await JournalStore.open(path(), options)
    for (const each of records) await store.put(each)
    const first = await start('first', [])
    const middle = await start('middle', [first.address], store)
    return { first, middle, last: await start('last', [middle.address]) }
  }

  /** Resolves to the names and the removals that a restart would find now. */
  async function readJournal(): Promise<string[][]> {
    copyFileSync(path(), `${path()}.copy`)
    const store = also(await JournalStore.open(`${path()}.copy`))
    assert.equal(store.damaged, 0)
    return [summarise(store.list()), store.listTombstones().map(({ service }) => service)]
  }

  const FAILURES = { 'a full disk': fillDisk, 'a lost lock': takeLock, 'a read-only disk': makeReadOnly }
  for (const [title, failure] of Object.entries(FAILURES))
    for (const options of SETTINGS)
      it(`forwards renewals and its peer's changes, and acknowledges nothing, with ${title} and ${JSON.stringify(options)}`, async () => {
        const { first, middle, last } = await startChain(options)
        for (const name of ['/removed', '/retagged']) await first.register(name)
        for (const name of ['/plain', '/tagged']) await middle.register(name)
        await middle.api.set_metadata('/tagged', ['old'])
        const before = ['/plain', '/removed', '/retagged', '/tagged old']
        const after = ['/added', '/plain', '/retagged new', '/tagged old']
        await last.waitFor(before)
        const watcher = (await middle.api.watch())[Symbol.asyncIterator]()
        for (const _ of before) await watcher.next()

        await during(failure, async () => {
          await assert.rejects(middle.register('/refused'), REFUSAL)
          await assert.rejects(middle.register('/plain', { metadata: ['refused'] }), REFUSAL)
          await assert.rejects(middle.api.set_metadata('/tagged', ['refused']), REFUSAL)
          await assert.rejects(middle.api.unregister('/plain'), REFUSAL)
          for (const name of ['/plain', '/tagged']) {
            await assert.rejects(middle.register(name, { lease: 2 * HOUR_MS }), REFUSAL)
            await until(() => last.isRenewed(name))
          }
          for (const [expected, change] of Object.entries({
            'registered /added': () => first.register('/added'),
            'changed /retagged': () => first.api.set_metadata('/retagged', ['new']),
            'gone /removed': () => first.api.unregister('/removed'),
          })) {
            await change()
            const { value } = await watcher.next()
            assert.equal(`${value.type} ${value.record.service}`, expected)
          }
          await last.waitFor(after)
        })

        await watcher.return?.()
        const needsRestart = failure === makeReadOnly
        const renewal = middle.register('/plain', { lease: 2 * HOUR_MS })
        await (needsRestart ? assert.rejects(renewal, REFUSAL) : renewal)
        assert.deepEqual(await readJournal(), needsRestart ? [before, []] : [after, ['/removed']])
      })

  for (const hasRoom of [true, false])
    it(`${hasRoom ? "stores its peer's changes" : 'keeps its journal'} if it is closed ${hasRoom ? 'with' : 'without'} room`, async () => {
      const { first, middle } = await startChain()
      await first.register('/removed')
      await middle.waitFor(['/removed'])
      await during(fillDisk, async () => {
        await first.api.unregister('/removed')
        await middle.waitFor([])
        if (!hasRoom) await middle.server.close()
      })
      await middle.server.close()
      assert.deepEqual(await readJournal(), hasRoom ? [[], ['/removed']] : [['/removed'], []])
    })

  it('keeps the old record of a service whose renewals contain a change, but not for another process', async () => {
    const old = record('/aged', { lease: HOUR_MS, expires: Date.now() + HOUR_MS / 3 })
    const { middle, last } = await startChain({}, [old])
    await during(fillDisk, async () => {
      await assert.rejects(middle.register('/aged', { boot: 'other', lease: 2 * HOUR_MS }), REFUSAL)
      assert.deepEqual(await middle.api.list(), [old])
      await assert.rejects(middle.register('/aged', { metadata: ['new'], lease: 2 * HOUR_MS }), REFUSAL)
      await until(() => last.isRenewed('/aged'))
    })
    assert.deepEqual(summarise(await last.api.list()), ['/aged'])
  })

  it('does not rewrite the journal at each write while there is no room for a second file', async () => {
    const names = ['/a', '/b', '/c', '/d']
    const { first, middle } = await startChain({ sync: 'never' })
    for (const name of [...names, '/removed']) await first.register(name)
    await middle.waitFor([...names, '/removed'])
    await during(fillDisk, async () => {
      await first.api.unregister('/removed')
      await middle.waitFor(names)
    })

    // A failed attempt removes its file
    const secondFile = `${path()}.new`
    symlinkSync('/dev/full', secondFile)
    await middle.register('/a')
    assert.equal(existsSync(secondFile), false)
    symlinkSync('/dev/full', secondFile)
    for (const name of names) await middle.register(name)
    assert.equal(existsSync(secondFile), true)

    rmSync(secondFile)
    await middle.register('/a')
    assert.deepEqual(await readJournal(), [names, ['/removed']])
  })

  it('warns even if only a removal has failed', async () => {
    const { middle } = await startChain()
    await middle.register('/plain')
    await during(fillDisk, () => assert.rejects(middle.api.unregister('/plain'), REFUSAL))
  })

  it('does not take a refused set_metadata with the same tags for a renewal', async () => {
    const old = record('/plain', { lease: HOUR_MS, expires: Date.now() + HOUR_MS / 3 })
    const { middle } = await startChain({}, [old])
    await during(fillDisk, () => assert.rejects(middle.api.set_metadata('/plain', []), REFUSAL))
    assert.deepEqual(await middle.api.list(), [old])
  })
})
