import assert from 'node:assert/strict'
import { once } from 'node:events'
import { linkSync, lstatSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { capability, Pull, zsock } from '../../src/index.ts'
import { freshFolder } from '../helpers/folder.ts'
import { describeIf } from '../helpers/skip.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { closeAll, open } from './ends.ts'

describeIf('ipc://', capability.ipc === true)('binding an ipc:// path', () => {
  const folder = freshFolder()
  const bind = (path: string): Promise<string> => open(new Pull()).bind(`ipc://${path}`)
  afterEach(closeAll)

  it('refuses to delete a file that has content', async () => {
    const path = join(folder(), 'notes')
    writeFileSync(path, 'keep')
    await assert.rejects(bind(path), { code: 'EADDRINUSE', message: /is a file with content/ })
    assert.throws(() => zsock.newPull(`@ipc://${path}`), { code: 'EADDRINUSE' })
    assert.equal(readFileSync(path, 'utf8'), 'keep')
  })

  it('replaces an empty file and a stale socket without a warning', async () => {
    const [empty, live, stale] = [join(folder(), 'empty'), join(folder(), 'live'), join(folder(), 'stale')]
    writeFileSync(empty, '')
    const server = createServer().listen(live)
    await once(server, 'listening')
    linkSync(live, stale)
    await once(server.close(), 'close')
    assert.deepEqual(await collectWarnings(() => Promise.all([bind(empty), bind(stale)])), [])
    assert.ok(lstatSync(empty).isSocket())
  })

  it('warns once if a socket is listening there', async () => {
    const path = join(folder(), 'live')
    const warnings = await collectWarnings(async () => {
      for (let count = 0; count < 3; count++) await bind(path)
    })
    assert.deepEqual(
      warnings.map(({ code }) => code),
      ['CZMQ_IPC_PATH_TAKEN'],
    )
  })
})
