import assert from 'node:assert/strict'
import { Certificate } from 'czmq'
import { itOnLinux } from '../../../../test/helpers/linux.ts'
import { freePort } from '../../../../test/helpers/port.ts'
import {
  AccessDenied,
  invoke,
  Nameserver,
  type NameserverOptions,
  NameTaken,
  ServiceNotFound,
} from '../../src/index.ts'
import { REPLICATION } from '../../src/nameserver/replication.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('access to a nameserver', () => {
  const { context, daemon, also } = useFixtures()
  const [root, ada, eve] = [Certificate.generate(), Certificate.generate(), Certificate.generate()]

  async function start(options: Partial<NameserverOptions> = {}) {
    const { address } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 0, ...options }))
    const nameserver = options.certificate ? `${address}#${root.publicKey}` : address
    const connect = (certificate: Certificate) => context({ nameserver, certificate }).nameserver()
    return { address, nameserver, owner: connect(ada), other: connect(eve) }
  }

  describe('with CURVE', () => {
    for (const [title, options] of Object.entries<Partial<NameserverOptions>>({
      'without rules': {},
      "if the rules allow it 'manage' only for other names": {
        rules: [{ allow: ['register', 'lookup'] }, { allow: 'manage', names: ['/b'] }],
      },
    }))
      it(`lets no other key replace, tag, unregister or remove a name, ${title}`, async () => {
        const { owner, other } = await start({ certificate: root, ...options })
        // Without CURVE, an unreachable address or the same boot id would free the name
        const address = await freeAddress()
        const claim = { key: ada.publicKey, boot: 'one' }
        await owner.register(address, [], '/a', claim)
        const records = await owner.list()
        await assert.rejects(other.register(address, [], '/a', claim), AccessDenied)
        await assert.rejects(other.set_metadata('/a', ['x']), AccessDenied)
        await assert.rejects(other.unregister('/a', 'one'), AccessDenied)
        assert.deepEqual(await other.remove({ prefix: '/' }), [])
        assert.deepEqual(await other.list(), records)
        await owner.set_metadata('/a', ['x'])
        assert.deepEqual(await owner.remove({ prefix: '/' }), ['/a'])
      })

    it('keeps an exclusive name from another process with the same key', async () => {
      const { address, owner } = await start({ certificate: root })
      const take = (boot: string) =>
        owner.register(address, [], '/lock', { boot, safe: true, exclusive: true })
      await take('one')
      await assert.rejects(take('two'), NameTaken)
      await take('one')
    })

    it('lets only the keys of its peers replicate', async () => {
      const peer = await daemon({ certificate: ada })
      await assert.rejects(start({ certificate: root, peers: [peer.address] }), /has no key/)
      const { nameserver } = await start({ certificate: root, peers: [`${peer.address}#${ada.publicKey}`] })
      const read = (certificate: Certificate) =>
        invoke(context({ certificate }).connect(nameserver, REPLICATION), 'read')
      await assert.rejects(read(eve), { name: 'AccessDenied', message: /option peers/ })
      await read(ada)
    })

    itOnLinux('is not diverted by the announcement of a nameserver with no key or another key', async () => {
      const place = { port: await freePort('udp'), interface: 'lo' }
      const announce = { ...place, interval: 20 }
      await start({ announce })
      await start({ announce, certificate: eve })
      const search = (timeout: number) =>
        context({ nameserver: `lan#${root.publicKey}`, discovery: { ...place, timeout } })
      await assert.rejects(search(300).list(), { name: 'ServiceNotAvailable' })
      const { nameserver } = await start({ announce, certificate: root })
      const com = search(60_000)
      await com.list()
      assert.deepEqual(com.nameservers, [nameserver])
    })

    it('admits only its clients, and applies the rules to their roles', async () => {
      const admin = Certificate.generate({ metadata: { roles: 'admin' } })
      const { address, nameserver, owner, other } = await start({
        certificate: root,
        clients: [admin, ada],
        rules: [{ allow: '*', roles: ['admin'] }],
      })
      await assert.rejects(other.count(), /rejected this client's key/)
      await assert.rejects(owner.register(address, [], '/a'), /may not register/)
      await context({ nameserver, certificate: admin }).nameserver().register(address, [], '/a')
    })
  })

  describe('without CURVE', () => {
    it("lets a caller tag a record that has a key only if the rules allow 'manage'", async () => {
      const [plain, managed] = [await start(), await start({ rules: [{ allow: '*' }] })]
      for (const { address, owner, other } of [plain, managed]) {
        await owner.register(address, [], '/secured', { key: ada.publicKey })
        await owner.register(address, [], '/open')
        assert.deepEqual((await other.set_metadata('/open', ['x'])).metadata, ['x'])
      }
      await assert.rejects(plain.other.set_metadata('/secured', ['x']), AccessDenied)
      assert.deepEqual((await managed.other.set_metadata('/secured', ['x'])).metadata, ['x'])
    })

    it('keeps the name of a running process from other processes', async () => {
      const { address, owner, other } = await start()
      const elsewhere = await freeAddress()
      for (const boot of ['', 'one']) {
        await owner.register(address, [], '/a', { boot })
        await assert.rejects(other.register(elsewhere, [], '/a', { boot: boot && 'two' }), AccessDenied)
      }
      assert.equal(await other.unregister('/a', 'two'), false)
      await owner.register(elsewhere, [], '/a', { boot: 'one' })
    })
  })

  describe('with rules that hide names', () => {
    async function startHiding() {
      const { address, owner, other } = await start({
        certificate: root,
        rules: [{ deny: 'lookup', keys: [eve.publicKey], names: ['*hidden*'] }, { allow: '*' }],
      })
      const register = async (tag: string) => {
        await owner.register(address, ['com.behind'], '/hidden', { metadata: [tag] })
        await owner.register(address, ['com.shown', 'com.hidden'], '/shown', { metadata: [tag] })
      }
      await register('old')
      return { address, owner, other, register }
    }

    function assertFiltered(reply: unknown): void {
      assert.match(JSON.stringify(reply), /com\.shown/)
      assert.doesNotMatch(JSON.stringify(reply), /hidden|behind/)
    }

    it('reveals them in no reply', async () => {
      const { address, owner, other } = await startHiding()
      assertFiltered(await other.list())
      assertFiltered(await other.list_services())
      assertFiltered(await other.yplookup({ all: ['old'] }))
      assert.equal(await other.count(), 1)
      for (const name of ['/hidden', 'com.hidden', 'com.behind']) {
        assert.deepEqual(await other.lookup(name), [])
        await assert.rejects(other.locate(name), ServiceNotFound)
        assert.deepEqual([await owner.nearest(`${name}s`), await other.nearest(`${name}s`)], [name, null])
      }
      await assert.rejects(other.register(address, [], '/hidden'), /another address\. Stop/)
      await assert.rejects(other.register(address, [], '/shown'), /another address, tcp:/)
      assert.deepEqual(await other.remove({ prefix: '/' }), ['/shown'])
    })

    for (const method of ['watch', 'follow'] as const)
      it(`reveals them in neither the first records nor the changes of ${method}()`, async () => {
        const { other, register } = await startHiding()
        const news = await other[method]()
        assertFiltered(await news.next())
        await register('new')
        assertFiltered(await news.next())
      })
  })
})
