import assert from 'node:assert/strict'
import { once } from 'node:events'
import { linkSync, lstatSync, readFileSync, unlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { capability, Pull, Push, zmq, zproxy, zsock } from '../../src/index.ts'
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

  it('leaves a listening socket its path', async () => {
    const path = join(folder(), 'service')
    const service = open(new Pull())
    const address = await service.bind(`ipc://${path}`)
    await assert.rejects(bind(path), { code: 'EADDRINUSE', message: /running twice.*unlink the path first/ })
    assert.throws(() => zsock.newPull(address), { code: 'EADDRINUSE' })

    const client = open(new Push())
    client.connect(address)
    await client.send('order')
    assert.equal(String(await service.receive()), 'order')
  })

  it('takes over a path that was unlinked', async () => {
    const path = join(folder(), 'unlinked')
    await bind(path)
    unlinkSync(path)
    assert.equal(await bind(path), `ipc://${path}`)
  })

  it('waits for a listener that is closing, without blocking', async () => {
    const path = join(folder(), 'closing')
    const server = createServer().listen(path)
    await once(server, 'listening')
    const bound = bind(path)
    server.close()
    assert.equal(await bound, `ipc://${path}`)
  })

  it('binds a path again at once after closing, and then protects it from a proxy', async () => {
    const address = `ipc://${join(folder(), 'again')}`
    using proxy = zproxy.new()
    zsock.destroy(zsock.newPull(address))
    await open(new Pull()).bind(address)
    assert.throws(() => zproxy.frontend(proxy, zmq.PULL, address), { code: 'EADDRINUSE' })
  })
})
