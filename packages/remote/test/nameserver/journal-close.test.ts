import assert from 'node:assert/strict'
import { readdirSync, realpathSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { mock } from 'node:test'
import { whileClosesFail } from '../../../../test/helpers/failing-close.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { collectWarnings } from '../../../../test/helpers/warnings.ts'
import { JournalStore, NAMESERVER, Nameserver, type NameserverApi } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { record } from '../helpers/records.ts'

describe('a journal whose file fails to close', () => {
  const { context } = useFixtures()
  const folder = freshFolder()
  const path = (): string => join(realpathSync(folder()), 'journal')
  const openFailing = (): Promise<JournalStore> =>
    whileClosesFail(path(), () => JournalStore.open(path(), { sync: 'never' }))
  afterEach(() => mock.restoreAll())

  /** Makes every flush fail. */
  async function failFlushes(): Promise<void> {
    const handle = await open(path())
    await handle.close()
    mock.method(Object.getPrototypeOf(handle), 'datasync', () => Promise.reject(new Error('EIO')))
  }

  it('rejects close(), but releases its lock', async () => {
    await assert.rejects((await openFailing()).close(), { code: 'ENOSPC' })
    await (await JournalStore.open(path())).close()
  })

  it('still reports why it cannot be opened', async () => {
    writeFileSync(path(), 'another file')
    await assert.rejects(openFailing(), { name: 'StoreError', reason: 'EBADMSG' })
  })

  it('leaves no second file after a failed compaction', async () => {
    const store = await JournalStore.open(path(), { sync: 'never', slack: 0 })
    await failFlushes()
    await whileClosesFail(`${path()}.new`, () => store.put(record('a')))
    await store.close()
    assert.deepEqual(readdirSync(folder()), ['journal'])
  })

  it('warns if the last flush fails', async () => {
    const store = await JournalStore.open(path(), { sync: 600_000 })
    await store.put(record('a'))
    await failFlushes()
    const [warning] = await collectWarnings(() => store.close())
    assert.equal(warning?.code, 'CZMQ_REMOTE_UNWRITABLE_JOURNAL')
    assert.match(warning.message, /may have lost its latest changes: EIO/)
  })

  // If stderr is on the same disk, a second warning would end the process
  it('does not warn of a failed flush after a failed write', async () => {
    const store = await JournalStore.open(path(), { sync: 600_000 })
    await using names = await Nameserver.start({ address: 'tcp://127.0.0.1:*', store })
    const api = context().connect<NameserverApi>(names.address, NAMESERVER)
    await failFlushes()
    writeFileSync(`${path()}.lock`, '1 - other')
    const warnings = await collectWarnings(async () => {
      await assert.rejects(api.register('tcp://127.0.0.1:1', ['com.foo.thing'], '/name'))
      await names.close()
    })
    assert.deepEqual(
      warnings.map(({ code }) => code),
      ['CZMQ_REMOTE_UNWRITABLE_JOURNAL'],
    )
  })
})
