import assert from 'node:assert/strict'
import { Certificate, Context, curveClient, Dealer } from 'czmq'
import {
  AccessDenied,
  ConfigurationError,
  current,
  Daemon,
  Nameserver,
  RemoteError,
} from '../../src/index.ts'
import { isLocal, splitKey } from '../../src/transport/curve.ts'
import { useFixtures } from '../helpers/fixtures.ts'

interface WhoAmIApi {
  who(): string | null
}

describe('security', () => {
  const { daemon: start, context, also } = useFixtures()
  const service = Certificate.generate()
  const ada = Certificate.generate()
  const who = { who: () => current().caller.key }

  it("a daemon refuses to listen on a public address without CURVE, unless 'insecure' is set", async () => {
    for (const address of ['tcp://*:*', 'tcp://0.0.0.0:*', 'tcp://eth0:*', 'tcp://[::]:*'])
      await assert.rejects(Daemon.start({ address }), (error) => {
        assert(error instanceof ConfigurationError)
        assert.match(error.message, /certificate, or set insecure/)
        return true
      })
    const open = await start({ address: 'tcp://0.0.0.0:*', insecure: true })
    assert.match(open.address, /^tcp:\/\/0\.0\.0\.0:\d+$/)
  })

  describe('with a certificate, on a public address,', () => {
    const options = { address: 'tcp://0.0.0.0:*', certificate: service }
    const isRefused = {
      name: 'ConfigurationError',
      message: /could call tcp:\/\/0\.0\.0\.0:\*\. Set clients/,
    }
    const validate = () => null
    const locally = ({ address }: { address: string }): string =>
      `${address.replace('0.0.0.0', '127.0.0.1')}#${service.publicKey}`

    it('nothing starts that would accept every key', async () => {
      await assert.rejects(Daemon.start(options), isRefused)
      await assert.rejects(Nameserver.start(options), isRefused)
      await assert.rejects(start({ certificate: service, legacyAddress: options.address }), isRefused)
      await assert.rejects(start({ ...options, authentication: { validate, policy: 'optional' } }), isRefused)
    })

    for (const [title, more, outcome] of [
      ['clients', { clients: [ada] }, 'AccessDenied'],
      ['rules', { rules: [] }, 'AccessDenied'],
      ['a handshake', { handshake: () => assert.fail() }, 'RemoteError'],
      ['tokens', { authentication: { validate } }, 'AccessDenied'],
      ["clients: '*'", { clients: '*' }, 'served'],
      ['insecure', { insecure: true }, 'served'],
    ] as const)
      it(`a daemon starts with ${title}, and an unknown key gets: ${outcome}`, async () => {
        const daemon = await start({ ...options, ...more })
        daemon.provide('com.foo.it', { get: () => 'served' })
        const proxy = context().connect<{ get(): string }>(locally(daemon), 'com.foo.it')
        assert.equal(await proxy.get().catch((error: Error) => error.name), outcome)
      })

    it('a nameserver starts with its own rules', async () => {
      const names = also(await Nameserver.start({ ...options, rules: [{ allow: 'lookup' }] }))
      const com = context({ nameserver: locally(names) })
      assert.deepEqual(await com.list(), [])
      await assert.rejects(com.nameserver().register(locally(names), [], '/a'), AccessDenied)
    })
  })

  it('restricting access by client key requires a certificate', async () => {
    const isRefused = { name: 'ConfigurationError', message: /certificate/ }
    const address = 'tcp://0.0.0.0:*'
    for (const clients of [[ada], [], '/some/directory'])
      await assert.rejects(Daemon.start({ address, insecure: true, clients }), isRefused)
    await assert.rejects(Nameserver.start({ address: 'tcp://127.0.0.1:*', clients: [ada] }), isRefused)
    const denied = { keys: [ada.publicKey], names: ['*'] }
    await assert.rejects(start({ rules: [{ ...denied, deny: 'call' }], otherwise: 'allow' }), isRefused)
    await assert.rejects(
      Nameserver.start({ address: 'tcp://127.0.0.1:*', rules: [{ ...denied, deny: 'lookup' }] }),
      isRefused,
    )
    await start({ clients: '*', rules: [{ ...denied, allow: 'call' }] })
  })

  it('a daemon needs a certificate if its nameserver has a certificate', async () => {
    const nameserver = ['tcp://127.0.0.1:1', `tcp://127.0.0.1:2#${service.publicKey}`]
    await assert.rejects(start({ nameserver }), {
      name: 'ConfigurationError',
      message: /tcp:\/\/127.0.0.1:2 has a certificate.*Give the daemon a certificate/,
    })
  })

  it("a daemon on a wildcard address needs the 'advertise' option to register", async () => {
    const options = { address: 'tcp://0.0.0.0:*', insecure: true, nameserver: 'tcp://127.0.0.1:1' }
    await assert.rejects(Daemon.start(options), /Set advertise to an address that they can reach/)
  })

  it('a daemon refuses an advertised address without a host', async () => {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    for (const advertise of ['tcp://:2013', 'tcp://0.0.0.0:2013', 'tcp://*:2013']) {
      const message = `The advertised address ${advertise} names no host. Set advertise to an address that clients can reach`
      await assert.rejects(start({ nameserver, advertise }), { name: 'ConfigurationError', message })
    }
    const daemon = await start({ nameserver, advertise: 'tcp://127.0.0.1:*' })
    daemon.provide('com.foo.who', who)
    await daemon.registered
    assert.equal(await (await context({ nameserver }).locate<typeof who>('com.foo.who')).who(), null)
  })

  it('isLocal() accepts only loopback, IPC and inproc addresses', () => {
    for (const each of [
      'tcp://127.0.0.1:1',
      'tcp://127.1.2.3:*',
      'tcp://localhost:1',
      'tcp://[::1]:1',
      'ipc://x',
      'inproc://x',
    ])
      assert.equal(isLocal(each), true, each)
    for (const each of [
      'tcp://127.0.0.1.evil.org:1',
      'tcp://10.0.0.1:1',
      'tcp://*:1',
      'tcp://eth0:1',
      'pgm://x',
    ])
      assert.equal(isLocal(each), false, each)
    const key = `${'#'.repeat(20)}${'a'.repeat(20)}`
    assert.deepEqual(splitKey(`tcp://10.0.0.2:2012#${key}`), { endpoint: 'tcp://10.0.0.2:2012', key })
  })

  it("a method can read the caller's public key", async () => {
    const daemon = await start({ certificate: service, clients: [ada] })
    daemon.provide('com.foo.who', who)
    const com = context({ certificate: ada })
    const proxy = com.connect<WhoAmIApi>(`${daemon.address}#${service.publicKey}`, 'com.foo.who')
    assert.equal(await proxy.who(), ada.publicKey)
    daemon.provide('com.foo.where', { where: () => current().caller.address })
    const where = com.connect<{ where(): string }>(`${daemon.address}#${service.publicKey}`, 'com.foo.where')
    assert.equal(await where.where(), '127.0.0.1')
  })

  it('each of many concurrent callers is identified by its own key', async () => {
    const everybody = Array.from({ length: 20 }, () => Certificate.generate())
    const daemon = await start({ certificate: service, clients: everybody })
    daemon.provide('com.foo.who', who)
    const keys = await Promise.all(
      everybody.map(async (certificate) => {
        const proxy = context({ certificate }).connect<WhoAmIApi>(
          `${daemon.address}#${service.publicKey}`,
          'com.foo.who',
        )
        const calls = Array.from({ length: 20 }, () => proxy.who())
        return new Set(await Promise.all(calls))
      }),
    )
    assert.deepEqual(
      keys,
      everybody.map(({ publicKey }) => new Set([publicKey])),
    )
  })

  it('a daemon with a certificate rejects callers without a key', async () => {
    const sockets = also(new Context())
    const daemon = await start({ address: 'inproc://keys', certificate: service, context: sockets })
    daemon.provide('com.foo.who', who)
    const com = context({ context: sockets })
    for (const version of ['2.0', '1.0'] as const)
      await assert.rejects(
        async () => com.connect<WhoAmIApi>(daemon.address, 'com.foo.who', { version }).who(),
        AccessDenied,
        version,
      )
    assert.equal(daemon.statistics.sessions, 0)
  })

  it('a client with a different key cannot take over a session by reusing its routing id', async () => {
    const daemon = await start({ certificate: service })
    daemon.provide('com.foo.who', who)
    const eve = Certificate.generate()
    const dealer = async (certificate: Certificate): Promise<Dealer> => {
      const made = new Dealer({ linger: 0, routingId: 'ada' })
      curveClient(made, { serverKey: service.publicKey, certificate })
      made.connect(daemon.address)
      return made
    }
    const answerTo = async (
      socket: Dealer,
      command: string,
      header: object,
    ): Promise<Record<string, unknown>> => {
      await socket.send(['', command, JSON.stringify(header)])
      return JSON.parse(String((await socket.receive({ timeout: 60_000 }))[2]))
    }
    const first = await dealer(ada)
    const welcome = await answerTo(first, 'HELLO', { version: '2.0', session_id: 'a'.repeat(32) })
    first.close()
    // Until libzmq has released the routing id, it rejects other peers that use the same id
    let answer: Record<string, unknown> | undefined
    for (const end = Date.now() + 60_000; answer === undefined; assert(Date.now() < end)) {
      using second = await dealer(eve)
      const call = { id: 1, interface: 'com.foo.who', method: 'who', args: [] }
      await second.send(['', 'CALL', JSON.stringify(call)])
      answer = await second.receive({ timeout: 500 }).then(
        (frames) => JSON.parse(String(frames[2])),
        () => undefined,
      )
    }
    assert.equal(answer.code, 6)
    assert.equal(welcome.session_id, 'a'.repeat(32))
  })

  it("calls fail if the client's key is unknown, or if the client expects a different server key", async () => {
    const daemon = await start({ certificate: service, clients: [ada] })
    daemon.provide('com.foo.who', who)
    const theirs = context().connect<WhoAmIApi>(`${daemon.address}#${service.publicKey}`, 'com.foo.who')
    // A second attempt is rejected too
    for (const _ of [1, 2]) await assert.rejects(async () => theirs.who(), AccessDenied)
    const wrongKey = Certificate.generate().publicKey
    const mistaken = context({ connectTimeout: 300, certificate: ada })
    const proxy = mistaken.connect<WhoAmIApi>(`${daemon.address}#${wrongKey}`, 'com.foo.who')
    const reason = async (): Promise<string> => {
      try {
        return assert.fail(`${await proxy.who()} was let in`)
      } catch (error) {
        if (error instanceof RemoteError) return error.message
        throw error
      }
    }
    // On a busy machine, the attempt may time out before the daemon rejects it
    while (!/connection was accepted\. Check the public key/.test(await reason()));
    await assert.rejects(async () => context().connect<WhoAmIApi>(daemon.address, 'com.foo.who').who(), {
      name: 'ServiceNotAvailable',
      message: /has a certificate, so its key is needed/,
    })
    assert.equal(daemon.statistics.sessions, 0)
  })

  it("a client needs to know only the nameserver's key, because lookups return the keys of services", async () => {
    const root = Certificate.generate()
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', certificate: root }))
    const nameserver = `${names.address}#${root.publicKey}`
    const daemon = await start({ certificate: service, nameserver, service: '/com/foo/who' })
    daemon.provide('com.foo.who', who)
    await daemon.registered
    const com = context({ nameserver, certificate: ada })
    assert.equal((await com.lookup('com.foo.who'))[0]?.key, service.publicKey)
    assert.equal(await (await com.locate<WhoAmIApi>('com.foo.who')).who(), ada.publicKey)
    await assert.rejects(
      async () => com.nameserver().register('tcp://127.0.0.1:1', ['com.foo.who'], '/com/foo/who'),
      AccessDenied,
    )
    await assert.rejects(async () => com.nameserver().unregister('/com/foo/who'), AccessDenied)
  })

  it('a client or daemon with a certificate refuses a remote nameserver address that has no key', async () => {
    for (const nameserver of ['tcp://10.255.0.1:2012', 'lan']) {
      assert.throws(() => context({ nameserver, certificate: ada }), ConfigurationError)
      await assert.rejects(start({ nameserver, certificate: service }), ConfigurationError)
      assert.throws(
        () => context({ certificate: ada }).proxy(`name:com.foo.who@${nameserver}`),
        ConfigurationError,
      )
      context({ nameserver })
      context({ nameserver: `${nameserver}#${service.publicKey}`, certificate: ada })
    }
  })

  it('a daemon on a public address sends no stack traces', async () => {
    const daemon = await start({ address: 'tcp://0.0.0.0:*', certificate: service, clients: '*' })
    daemon.provide('com.foo.fails', {
      fail: () => {
        throw new TypeError('wrong')
      },
    })
    const address = daemon.address.replace('0.0.0.0', '127.0.0.1')
    const proxy = context().connect<{ fail(): void }>(`${address}#${service.publicKey}`, 'com.foo.fails')
    const error: unknown = await proxy.fail().then(null, (each: unknown) => each)
    assert(error instanceof RemoteError)
    assert.deepEqual([error.type, error.message, error.remoteStack], ['TypeError', 'wrong', undefined])
  })

  it('a client sends no stack traces to services on other machines', async () => {
    const daemon = await start()
    daemon.provide('com.foo.asks', {
      ask: async (callback: () => unknown) => {
        const error: unknown = await Promise.resolve(callback()).catch((each: unknown) => each)
        assert(error instanceof RemoteError)
        return [error.message, typeof error.remoteStack]
      },
    })
    const fail = (): never => {
      throw new TypeError('wrong')
    }
    // The second address is not recognisable as local
    const addresses = [daemon.address, daemon.address.replace('127.0.0.1', '0.0.0.0')]
    const asked = addresses.map((each) =>
      context().connect<{ ask(callback: () => void): unknown }>(each, 'com.foo.asks').ask(fail),
    )
    assert.deepEqual(await Promise.all(asked), [
      ['wrong', 'string'],
      ['wrong', 'undefined'],
    ])
  })
})
