import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { Certificate } from 'czmq'
import {
  ConfigurationError,
  type Daemon,
  expose,
  Nameserver,
  ping,
  type Remote,
  ServiceNotFound,
  uriOf,
} from '../../src/index.ts'
import { formatAddressUri, formatNameUri, parseUri } from '../../src/transport/uri.ts'
import { useFixtures } from '../helpers/fixtures.ts'

interface WhoAmIApi {
  who(): string
  self(): object
}

describe('URIs', () => {
  const { daemon: start, context, also } = useFixtures()
  let names: Nameserver

  beforeEach(async () => {
    names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
  })

  const service = async (name: string, metadata: string[], interfaces: string[]): Promise<Daemon> => {
    const daemon = await start({ service: name, nameserver: names.address, metadata })
    for (const each of interfaces)
      daemon.provide(each, { who: () => `${each} of ${name}`, self: () => expose({ one: () => 1 }) })
    await daemon.registered
    return daemon
  }

  it('identify an address, an interface, a service or tags', async () => {
    const one = await service('/a/1', ['fast', 'gpu'], ['com.a'])
    await service('/b/1', ['fast'], ['com.a', 'com.b'])
    const com = context({ nameserver: names.address })
    const who = (uri: string): Promise<string> => com.proxy<WhoAmIApi>(uri).who()
    assert.equal(await who(`com.a@${one.address}`), 'com.a of /a/1')
    assert.equal(await who('name:com.b'), 'com.b of /b/1')
    assert.equal(await who('name:/a/1'), 'com.a of /a/1')
    assert.equal(await who('com.a@name:/b/1'), 'com.a of /b/1')
    assert.equal(await who('meta:fast,gpu'), 'com.a of /a/1')
    assert.equal(await who('com.b@meta:fast'), 'com.b of /b/1')
    await assert.rejects(who('meta:fast'), {
      name: 'ConfigurationError',
      message: 'meta:fast provides com.a, com.b: choose one, as in com.a@meta:fast',
    })
    await assert.rejects(who('meta:slow'), { name: 'ServiceNotFound', message: /has the tags slow/ })
    await assert.rejects(who('com.b@name:/a/1'), { message: /but not by a service that matches/ })
    assert.equal(await context().proxy<WhoAmIApi>(`name:com.b@${names.address}`).who(), 'com.b of /b/1')
  })

  it('can refer to services that share an address, and to a service registered without interfaces', async () => {
    const one = await service('/a/1', [], ['com.a'])
    const com = context({ nameserver: names.address })
    await com.nameserver().register(one.address, ['com.a'], '/a/2')
    await com.nameserver().register(one.address, [], '/a/3')
    for (const balance of ['leastPending', 'latency', 'random', 'roundRobin', { sticky: 'x' }] as const)
      assert.equal(await (await com.locate<WhoAmIApi>('com.a', { balance })).who(), 'com.a of /a/1')
    assert.equal(await com.proxy<WhoAmIApi>('com.a@name:/a/3').who(), 'com.a of /a/1')
    assert.equal(await (await com.locate<WhoAmIApi>('com.a', { service: '/a/3' })).who(), 'com.a of /a/1')
    await assert.rejects(async () => com.proxy<WhoAmIApi>('name:/a/3').who(), {
      name: 'ServiceNotFound',
      message: /Name the interface in the URI, as in com\.foo\.stock@name:\/a\/3/,
    })
  })

  it('contain the advertised address and the public key when daemon.uriOf() creates them', async () => {
    const [certificate, own] = [Certificate.generate(), Certificate.generate()]
    const daemon = await start({ certificate, advertise: ['tcp://localhost:*', 'tcp://10.0.0.1:5'] })
    const adder = { add: (a: number, b: number) => a + b }
    daemon.provide('com.foo.adder', adder)
    const uri = `com.foo.adder@${daemon.address.replace('127.0.0.1', 'localhost')}#${certificate.publicKey}`
    assert.deepEqual([daemon.uriOf('com.foo.adder'), daemon.uriOf(adder)], [uri, uri])
    assert.equal(await context({ certificate: own }).proxy<typeof adder>(uri).add(1, 2), 3)
    assert.throws(() => daemon.uriOf('com.foo.other'), ConfigurationError)
    const plain = await start()
    plain.provide('com.foo.adder', adder)
    assert.equal(plain.uriOf('com.foo.adder'), `com.foo.adder@${plain.address}`)
  })

  it("get the daemon's TCP port in place of '*' in 'advertise', even if the daemon's first address is inproc", async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const options = { nameserver, advertise: 'tcp://127.0.0.1:*' }
    const daemon = await start({ ...options, address: ['inproc://adder7', 'tcp://127.0.0.1:*'] })
    daemon.provide('com.foo.adder', { add: () => 0 })
    await daemon.registered
    assert.equal(daemon.uriOf('com.foo.adder'), `com.foo.adder@${daemon.addresses[1]}`)
    const [record] = await context({ nameserver }).lookup('com.foo.adder')
    assert.deepEqual(record?.address, [daemon.addresses[1]])
    const refusal = { name: 'ConfigurationError', message: /port of tcp:\S+ is unknown, because inproc:/ }
    await assert.rejects(start({ ...options, address: 'inproc://adder8' }), refusal)
    const legacy = { legacyAddress: 'inproc://adder9', legacyAdvertise: 'tcp://127.0.0.1:*' }
    await assert.rejects(start({ nameserver, ...legacy }), refusal)
  })

  it('from daemon.uriOf() never contain the wildcard address 0.0.0.0', async () => {
    const wide = 'tcp://0.0.0.0:*'
    const [lost, found, told] = [
      await start({ address: wide, insecure: true }),
      await start({ address: [wide, 'tcp://127.0.0.1:*'], insecure: true }),
      await start({ address: wide, insecure: true, advertise: 'tcp://localhost:*' }),
    ]
    for (const each of [lost, found, told]) each.provide('com.foo.adder', { add: () => 0 })
    assert.throws(() => lost.uriOf('com.foo.adder'), {
      name: 'ConfigurationError',
      message: /Set advertise/,
    })
    assert.equal(found.uriOf('com.foo.adder'), `com.foo.adder@${found.addresses[1]}`)
    assert.match(told.uriOf('com.foo.adder'), /^com\.foo\.adder@tcp:\/\/localhost:\d+$/)
  })

  it('are resolved on the first call, and again on the next call if no service was found', async () => {
    const proxy = context({ nameserver: names.address }).proxy<WhoAmIApi>('name:com.late')
    await service('/x/1', [], ['com.lane'])
    await assert.rejects(proxy.who(), (error) => {
      assert(error instanceof ServiceNotFound)
      return error.message.endsWith('did you mean com.lane?')
    })
    await service('/late/1', [], ['com.late'])
    assert.equal(await proxy.who(), 'com.late of /late/1')
    assert((await ping(proxy)) >= 0)
  })

  it('are returned by uriOf() for proxies, including keys', async () => {
    const [root, own] = [Certificate.generate(), Certificate.generate()]
    const daemon = await start({ certificate: own, clients: [root] })
    daemon.provide('com.a', { who: () => 'with a key', self: () => expose({ one: () => 1 }) })
    const com = context({ certificate: root, nameserver: names.address })
    const direct = com.connect<WhoAmIApi>(`${daemon.address}#${own.publicKey}`, 'com.a')
    assert.equal(uriOf(direct), `com.a@${daemon.address}#${own.publicKey}`)
    assert.equal(await com.proxy<WhoAmIApi>(uriOf(direct)).who(), 'with a key')
    await service('/a/1', ['fast'], ['com.b'])
    const located = await com.locate<WhoAmIApi>('com.b', { tags: ['fast'] })
    assert.equal(uriOf(located), `com.b@meta:fast@${names.address}`)
    assert.equal(await context().proxy<WhoAmIApi>(uriOf(located)).who(), 'com.b of /a/1')
    const object = (await located.self()) as unknown as Remote<object>
    assert.throws(() => uriOf(object), { name: 'TypeError', message: /Only proxies of interfaces/ })
  })

  it('round-trip for any names and keys', () => {
    for (let each = 0; each < 100; each++) {
      const { publicKey } = Certificate.generate()
      assert.deepEqual(parseUri(formatAddressUri('com.a', 'tcp://[::1]:1', publicKey)), {
        interface: 'com.a',
        address: `tcp://[::1]:1#${publicKey}`,
      })
      const nameservers = [`tcp://10.0.0.1:2012#${publicKey}`, `lan#${publicKey}`, 'ipc:///run/names']
      const tags = ['50%', 'a@b', 'c,d']
      assert.deepEqual(parseUri(formatNameUri('com.a', { tags }, nameservers)), {
        interface: 'com.a',
        name: undefined,
        tags,
        nameservers,
      })
    }
    const wrong = [
      '',
      'com.a',
      'com.a@',
      'name:',
      'PYRONAME:x',
      'name:a,b',
      'name:%',
      'a b@name:x',
      '@tcp://x:1',
    ]
    for (const each of wrong) assert.throws(() => context().proxy(each), ConfigurationError, each)
  })

  it('are resolved within the timeout of the call', async () => {
    const deaf: Server = createServer().listen(0, '127.0.0.1')
    await once(deaf, 'listening')
    const { port } = deaf.address() as AddressInfo
    try {
      const com = context({ nameserver: `tcp://127.0.0.1:${port}`, timeout: 100 })
      await assert.rejects(com.proxy<WhoAmIApi>('name:com.a').who(), { name: 'ServiceNotAvailable' })
    } finally {
      deaf.close()
    }
  })
})
