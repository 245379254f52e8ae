import assert from 'node:assert/strict'
import { Certificate } from 'czmq'
import { HttpGateway } from '../../src/http.ts'
import {
  behavior,
  ConfigurationError,
  Context,
  call,
  Daemon,
  Echo,
  expose,
  invoke,
  JournalStore,
  method,
  Nameserver,
  ping,
  provides,
  TokenAuthenticator,
} from '../../src/index.ts'
import { PyroGateway } from '../../src/pyro.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS, useFixtures } from '../helpers/fixtures.ts'

/** A number as a string, as it is read from an environment variable. */
const NUMERIC_STRING = '5000' as unknown as number
const ADDRESS = 'tcp://127.0.0.1:*'

describe('invalid options', () => {
  const { daemon: start, context, also } = useFixtures()

  const isRefused = async (name: string, make: () => unknown): Promise<void> => {
    await assert.rejects(
      async () => make(),
      (error: Error) => {
        assert(error instanceof ConfigurationError, `${name}: ${error}`)
        assert.match(error.message, new RegExp(`'${name}' must be .*5000`), name)
        return true
      },
    )
  }

  it('are rejected with a message that gives the option name, the expected type and the value', async () => {
    await assert.rejects(async () => new Context({ timeout: NUMERIC_STRING }), {
      message:
        "The option 'timeout' must be a number of milliseconds, but it is the string '5000': convert it with Number()",
    })
  })

  it('of the wrong type are rejected by every function that takes options', async () => {
    const names = also(await Nameserver.start({ address: ADDRESS }))
    const com = context({ nameserver: names.address })
    const proxy = com.connect<{ add(): void }>((await start()).address, 'com.foo.adder')
    for (const name of ['timeout', 'connectTimeout', 'patience', 'linger', 'cache'])
      await isRefused(name, () => new Context({ [name]: NUMERIC_STRING }))
    await isRefused(
      'heartbeat.timeout',
      () => new Context({ heartbeat: { interval: 1, timeout: NUMERIC_STRING } }),
    )
    await isRefused('discovery.timeout', () => new Context({ discovery: { timeout: NUMERIC_STRING } }))
    await isRefused('balance', () => new Context({ balance: '5000' as never }))
    for (const name of [
      'grace',
      'linger',
      'lease',
      'maxInFlight',
      'maxUnread',
      'maxMessageSize',
      'insecure',
    ]) {
      await isRefused(name, () => Daemon.start({ address: ADDRESS, [name]: NUMERIC_STRING }))
      await isRefused(name, () => Nameserver.start({ address: ADDRESS, [name]: NUMERIC_STRING }))
    }
    const authentication = { validate: () => null, cache: NUMERIC_STRING }
    await isRefused('authentication.cache', () => Daemon.start({ address: ADDRESS, authentication }))
    for (const name of ['timeout', 'retries', 'ahead', 'signal', 'idempotent']) {
      await isRefused(name, () => call(proxy, { [name]: NUMERIC_STRING }))
      await isRefused(name, () => invoke(proxy, 'add', [], { [name]: NUMERIC_STRING }))
      await isRefused(name, () => ping(proxy, { [name]: NUMERIC_STRING }))
    }
    await isRefused('lookupDelay', () => com.locate('com.foo', { lookupDelay: NUMERIC_STRING }))
    await isRefused('tags', () => com.locate('com.foo', { tags: '5000' as never }))
    await isRefused('version', () => com.connect(ADDRESS, 'com.foo', { version: '5000' as never }))
    await isRefused(
      'lifetime',
      () => new TokenAuthenticator({ verify: () => null, lifetime: NUMERIC_STRING }),
    )
    await isRefused('note', () => new Echo({ note: NUMERIC_STRING as never }))
    await isRefused('slack', () => JournalStore.open('/nowhere/names', { slack: NUMERIC_STRING }))
    await isRefused('timeout', () => HttpGateway.start({ context: com, timeout: NUMERIC_STRING }))
  })

  it('are not quoted in the error message if their value may be a secret', async () => {
    const com = context()
    const options = { token: ['swordfish'] as never }
    assert.throws(
      () => call(com.connect('tcp://127.0.0.1:1', 'com.foo'), options),
      /'token' must be a string/,
    )
    const certificate = { nested: 'swordfish' }
    await assert.rejects(
      Daemon.start({ address: ADDRESS, service: certificate as never }),
      (error: Error) => !error.message.includes('swordfish'),
    )
  })

  it('include an unknown option name', () => {
    assert.throws(
      () => context().connect('tcp://127.0.0.1:1', 'com.foo', { vershun: '2.0' } as object),
      /connect\(\) has no option 'vershun'; did you mean 'version'\?/,
    )
  })
})

describe('a promise in the place of options', () => {
  const { daemon: start, context, also } = useFixtures()
  const promise = Promise.resolve({}) as never
  const createService = () => ({ one: () => 1 })

  for (const [subject, use] of Object.entries({
    'A daemon': () => Daemon.start(promise),
    'A nameserver': () => Nameserver.start(promise),
    'A gateway': () => HttpGateway.start(promise),
    'A Pyro gateway': () => PyroGateway.start(promise),
    'A context': () => also(new Context(promise)),
    'A test bed': async () => also(await TestBed.start(promise)),
    "A test bed's daemon": async () => also(await TestBed.start()).start(promise),
    'An interface': async () => (await start()).provide('com.foo', createService(), promise),
    'expose()': () => expose(createService(), promise),
    '@provides': () => provides('com.foo', promise),
    '@behavior': () => behavior(promise),
    '@method': () => method(promise),
    "The option 'methods'": async () =>
      (await start()).provide('com.foo', createService(), { methods: promise }),
    "The option 'handshake'": () => context({ handshake: promise }),
    "The option 'data'": () => start({ data: promise }),
  }))
    it(`is refused: ${subject}`, () =>
      assert.rejects(async () => use(), {
        name: 'ConfigurationError',
        message: `${subject} was given a promise: await it`,
      }))
})

describe('a second hook in one call of use', () => {
  const { daemon: start, context } = useFixtures()

  it('is refused, unless forEach has passed it', async () => {
    const hooks = [async () => 1, async () => 2]
    for (const each of [await start(), context()]) {
      const use = each.use.bind(each)
      assert.throws(() => Reflect.apply(use, undefined, hooks), /no second hook. Call it once for each hook$/)
      for (const list of [hooks, new Set(hooks)]) list.forEach(use)
    }
  })
})

describe('options that are null', () => {
  const { also } = useFixtures()

  it('are treated as omitted', async () => {
    const none = (...names: string[]): object => Object.fromEntries(names.map((each) => [each, null]))
    const names = also(await Nameserver.start({ address: ADDRESS, ...none('store', 'peers', 'announce') }))
    const options = none(
      'certificate',
      'heartbeat',
      'linger',
      'grace',
      'maxMessageSize',
      'context',
      'metrics',
    )
    const daemon = also(await Daemon.start({ address: ADDRESS, nameserver: names.address, ...options }))
    daemon.provide('com.foo', { add: (a: number) => a + 1 }, none('authentication', 'methods', 'version'))
    const com = also(
      new Context({ nameserver: names.address, ...none('timeout', 'certificate', 'heartbeat') }),
    )
    const found = await com.locate<{ add(a: number): number }>('com.foo', {
      lookupDelay: 50_000,
      ...none('service'),
    })
    assert.equal(await call(found, none('timeout', 'retries', 'wants')).add(1), 2)
    assert.equal(await invoke(found, 'add', [2], none('timeout', 'oneway')), 3)
  })

  it('do not override the authentication that a class requires', async () => {
    class Secret {
      one(): number {
        return 1
      }
    }
    provides('com.foo.secret', { authentication: 'required' })(Secret, {} as ClassDecoratorContext)
    const authentication = { policy: 'optional', validate: () => null } as const
    const daemon = also(await Daemon.start({ address: ADDRESS, authentication }))
    daemon.provide('com.foo.secret', Secret, { methods: { one: {} }, authentication: null as never })
    const secret = also(new Context(LONG_TIMEOUTS)).connect<Secret>(daemon.address, 'com.foo.secret')
    await assert.rejects(secret.one(), { name: 'AccessDenied' })
  })
})

describe('an address', () => {
  it('without a scheme or port is rejected with a ConfigurationError that explains the syntax', async () => {
    const wrong: [string, RegExp][] = [
      ['127.0.0.1:2013', /write tcp:\/\/127\.0\.0\.1:2013$/],
      ['localhost:*', /write tcp:\/\/localhost:\*$/],
      ['', /write tcp:\/\/HOST:PORT/],
      ['localhost', /write tcp:\/\/HOST:PORT/],
      ['tcp://127.0.0.1', /has no port/],
      ['tcp://[::1]', /has no port/],
    ]
    for (const [address, message] of wrong) {
      const error = { name: 'ConfigurationError', message }
      await assert.rejects(Daemon.start({ address }), error)
      await assert.rejects(Nameserver.start({ address }), error)
      await assert.rejects(Daemon.start({ address: ADDRESS, advertise: address }), error)
      await assert.rejects(Nameserver.start({ address: ADDRESS, peers: [address] }), error)
      const certificate = Certificate.generate()
      await assert.rejects(Daemon.start({ address: ADDRESS, nameserver: address, certificate }), error)
      assert.throws(() => new Context({ nameserver: address, certificate }), error)
    }
  })
})
