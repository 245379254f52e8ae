// Like the other files here, this runs in a project that has installed the tarballs: see scripts/test/windows/installed.mjs.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Context, Daemon, JournalStore, Nameserver } from '@czmq/remote'
import { HttpGateway } from '@czmq/remote/http'
import { Certificate } from 'czmq'
import { freshFolder } from '../../helpers/folder.ts'
import { failOnUnhandledRejections } from '../../helpers/rejections.ts'

failOnUnhandledRejections()

const address = 'tcp://127.0.0.1:*'
const shop = {
  add: (a: number, b: number) => a + b,
  size: (bytes: Uint8Array) => bytes.length,
  async *count(): AsyncGenerator<number> {
    yield* [1, 2, 3]
  },
}

describe('the installed @czmq/remote', () => {
  const folder = freshFolder()

  it('finds a service through a nameserver and calls it, with CURVE', async () => {
    const certificate = Certificate.generate()
    await using names = await Nameserver.start({ address, certificate })
    const common = { nameserver: `${names.address}#${certificate.publicKey}`, certificate }
    await using daemon = await Daemon.start({ service: '/shop/1', address, ...common })
    daemon.provide('com.foo.shop', shop)
    await daemon.registered
    await using com = new Context(common)
    const proxy = await com.locate<typeof shop>('com.foo.shop')
    const counted: number[] = []
    for await (const each of proxy.count()) counted.push(each)
    assert.deepEqual(counted, [1, 2, 3])
    assert.equal(await proxy.add(40, 2), 42)
    assert.equal(await proxy.size(new Uint8Array(3_000_000)), 3_000_000)
  })

  it('serves the dashboard', async () => {
    await using names = await Nameserver.start({ address })
    await using context = new Context({ nameserver: names.address })
    await using gateway = await HttpGateway.start({ context })
    const response = await fetch(gateway.url)
    assert.match(await response.text(), /Copy as curl/)
  })

  it('stores names in a journal, which it locks and compacts', async () => {
    const path = join(folder(), 'names')
    const store = await JournalStore.open(path, { slack: 2 })
    await assert.rejects(JournalStore.open(path), { reason: 'ELOCKED' })
    const record = { service: '/shop/1', address: ['tcp://127.0.0.1:1'], interfaces: [], metadata: [] }
    const lease = { key: null, boot: 'boot', expires: Date.now() + 600_000, lease: 600_000 }
    for (let count = 1; count <= 20; count++)
      await store.put({ ...record, ...lease, version: { epoch: 1, count, origin: 'test' } })
    await store.close()
    assert.ok(readFileSync(path, 'utf8').split('\n').length < 10)
    const again = await JournalStore.open(path)
    assert.equal(again.get('/shop/1')?.version.count, 20)
    await again.close()
  })
})
