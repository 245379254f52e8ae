import assert from 'node:assert/strict'
import { join } from 'node:path'
import { Certificate, Dealer, Request, Router } from 'czmq'
import { describeWith } from '../../../../test/helpers/describe-with.ts'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { isPatched } from '../../../../test/helpers/patched.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  behavior,
  Cancelled,
  type Context,
  type Daemon,
  type DaemonOptions,
  introspect,
  invoke,
  call as limited,
  method,
  NAMESERVER,
  Nameserver,
  type NameserverApi,
  provides,
  type Remote,
  RemoteError,
  ServiceNotAvailable,
  SessionExpired,
} from '../../src/index.ts'
import { SessionTable10 } from '../../src/server/zerojson10-sessions.ts'
import { freeAddress } from '../helpers/address.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { findPython, Program } from '../helpers/programs.ts'
import { useServe } from '../helpers/serve.ts'

const LONG_TIMEOUT = { timeout: 60_000 }

@provides('org.pycom.demo')
class Demo {
  @method({ args: ['x'] }) echo(x: unknown): unknown {
    return { x }
  }

  @method answer(): number {
    return 42
  }

  @method({ args: ['a', 'b?'] }) named(a: number, b: number = 10): number {
    return a + b
  }

  @method({ args: ['blob'], attachments: ['blob', 'out'], results: ['size', 'out'] })
  attach(blob: Uint8Array): object {
    return { size: blob.length, out: Buffer.from(blob).reverse() }
  }

  @method fail(): void {
    throw new Error('not for strangers')
  }

  @method user(): void {
    throw new RemoteError('user text', { code: 100500 })
  }

  @method *stream(): Generator<number> {
    yield 1
  }
}

@provides('a.b')
@behavior({ instance: 'session' })
class Counter {
  #count = 0

  @method count(): number {
    return ++this.#count
  }
}

const call = (fields: object): string => JSON.stringify({ ...fields, version: '1.0' })
const demo = (methodName: string, args: unknown = null): string =>
  call({ interface: 'org.pycom.demo', method: methodName, args })

describe('a daemon that serves ZeroJSON 1.0', () => {
  const { daemon: start, also } = useFixtures()
  let daemon: Daemon
  let socket: Request

  beforeEach(async () => {
    daemon = await start()
    daemon.provide(Demo)
    daemon.provide(Counter)
    socket = also(new Request({ linger: 0 }))
    socket.connect(daemon.address)
  })

  const ask = async (...frames: (string | Buffer)[]): Promise<string[]> => {
    await socket.send(frames)
    return (await socket.receive(LONG_TIMEOUT)).map(String)
  }

  const golden: [string, (string | Buffer)[], string][] = [
    ['a call', ['CALL', demo('echo', { x: 1 })], '{"code":0,"result":{"x":1}}'],
    ['a call without arguments', ['CALL', demo('answer')], '{"code":0,"result":42}'],
    ['optional arguments', ['CALL', demo('named', { a: 1 })], '{"code":0,"result":11}'],
    [
      'an unknown method',
      ['CALL', demo('x')],
      `{"code":2,"error":"Method 'x' not found in interface org.pycom.demo"}`,
    ],
    ['an unknown command', ['FOO', '{}'], '{"code":4,"error":"Unknown command: FOO"}'],
    ['too many parts', ['CALL', '{}', 'a', 'b'], '{"code":4,"error":"Expected 2-3 parts, got 4"}'],
    [
      'a missing field',
      ['CALL', call({ interface: 'org.pycom.demo' })],
      '{"code":4,"error":"Field method is required"}',
    ],
    [
      'an unknown interface',
      ['CALL', call({ interface: 'x.y', method: 'm' })],
      '{"code":4,"error":"Unsupported interface: x.y"}',
    ],
    ['any exception', ['CALL', demo('fail')], '{"code":1,"error":"Unknown error during request"}'],
    ['an error with a code', ['CALL', demo('user')], '{"code":100500,"error":"user text"}'],
    ['invalid JSON', ['CALL', '{'], '{"code":4,"error":"The header is not JSON in UTF-8"}'],
    [
      'invalid UTF-8',
      ['CALL', Buffer.from([0x22, 0xff, 0x22])],
      '{"code":4,"error":"The header is not JSON in UTF-8"}',
    ],
    ['a JSON array', ['CALL', '[]'], '{"code":4,"error":"The header is not a JSON object"}'],
    [
      'a missing argument',
      ['CALL', demo('echo', {})],
      `{"code":4,"error":"Method 'echo' requires argument 'x'"}`,
    ],
    [
      'an unknown argument',
      ['CALL', demo('echo', { y: 1 })],
      `{"code":4,"error":"Method 'echo' has no argument 'y'"}`,
    ],
    [
      'a stream',
      ['CALL', demo('stream')],
      '{"code":4,"error":"A ZeroJSON 1.0 client cannot receive a function, a stream or a remote object"}',
    ],
    [
      'an expired session',
      ['CALL', call({ interface: 'a.b', method: 'count', session_id: 'no' })],
      '{"code":6,"error":"Session expired"}',
    ],
  ]
  for (const [title, frames, answer] of golden)
    it(`replies to ${title} as PyCOM does`, async () => {
      assert.deepEqual(await ask(...frames), ['OK', answer])
    })

  it('rejects arguments that pollute prototypes or are nested too deeply', async () => {
    for (const [args, error] of [
      ['{"x":{"__proto__":{"isAdmin":true}}}', 'The key "__proto__" is refused'],
      [
        '{"x":[{"constructor":{"prototype":1}}]}',
        'The key "constructor" with a "prototype" in it is refused',
      ],
      [`{"x":${'['.repeat(100_000)}${']'.repeat(100_000)}}`, 'The value has more than 100 levels'],
    ] as const) {
      const request = `{"interface":"org.pycom.demo","method":"echo","args":${args},"version":"1.0"}`
      assert.deepEqual(await ask('CALL', request), ['OK', JSON.stringify({ code: 4, error })])
    }
  })

  it('returns a session id for interfaces with sessions', async () => {
    const [, json = ''] = await ask('CALL', call({ interface: 'a.b', method: 'count', args: null }))
    const { session_id } = JSON.parse(json) as { session_id: string }
    assert.match(session_id, /^[\da-f]{32}$/)
    const again = call({ interface: 'a.b', method: 'count', args: null, session_id })
    assert.deepEqual(await ask('CALL', again), ['OK', `{"code":0,"result":2,"session_id":"${session_id}"}`])
  })

  it('receives an attachment with the request, and sends an attachment with the reply', async () => {
    assert.deepEqual(await ask('CALL', demo('attach', {}), 'abc'), [
      'OK',
      '{"code":0,"result":{"size":3}}',
      'cba',
    ])
  })

  it('keeps replying to a client that reads, even if replies exceed maxUnread', async () => {
    const small = await start({ maxUnread: 1000 })
    small.provide(Demo)
    const reader = also(new Request({ linger: 0 }))
    reader.connect(small.address)
    for (let each = 0; each < 10; each++) {
      await reader.send(['CALL', demo('attach'), Buffer.alloc(100_000)])
      assert.equal((await reader.receive(LONG_TIMEOUT))[2]?.length, 100_000)
    }
  })

  it('defers calls while a client has unread replies, and eventually replies to every call', async () => {
    const small = await start({ maxUnread: 1e6 })
    let made = 0
    const page = (): string => {
      made++
      return 'x'.repeat(1e6)
    }
    small.provide('com.foo.book', { page })
    const reader = also(new Dealer({ linger: 0, receiveHighWaterMark: 1 }))
    reader.connect(small.address)
    const request = call({ interface: 'com.foo.book', method: 'page', args: null })
    for (let each = 0; each < 40; each++) await reader.send(['', 'CALL', request])
    await until(() => made + small.statistics.running >= 40)
    assert(made < 35, `${made} answers were made for who has read none`)
    for (let each = 0; each < 40; each++) assert((await reader.receive(LONG_TIMEOUT)).length === 3)
    assert.equal(made, 40)
  })

  it('evicts the least recently used sessions when there are too many', () => {
    const caller = { key: null, token: null, address: null }
    const sessions = new SessionTable10(60_000, 2)
    const [one, two] = [sessions.create(caller), sessions.create(caller)]
    assert.equal(sessions.find(one.id, caller), one)
    sessions.create(caller)
    assert.equal(sessions.find(one.id, caller), one)
    assert.throws(() => sessions.find(two.id, caller), SessionExpired)
  })

  it('replies to clients behind a proxy with the full routing envelope', async () => {
    const dealer = also(new Dealer({ linger: 0 }))
    dealer.connect(daemon.address)
    await dealer.send(['hop', 'another', '', 'CALL', demo('answer')])
    const frames = await dealer.receive(LONG_TIMEOUT)
    assert.deepEqual(frames.map(String), ['hop', 'another', '', 'OK', '{"code":0,"result":42}'])
  })
})

describe('the address for ZeroJSON 1.0 peers', () => {
  const { daemon: start, context, also } = useFixtures()
  const folder = freshFolder()

  it('is legacyAdvertise, or else legacyAddress with its TCP host replaced by the advertised host', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const old = context().connect<NameserverApi>(names.address, NAMESERVER, { version: '1.0' })
    let count = 0
    const told = async (options: Partial<DaemonOptions>): Promise<{ daemon: Daemon; address: string }> => {
      const name = `com.foo.shop${++count}`
      const daemon = await start({ nameserver: names.address, advertise: 'tcp://shop:2013', ...options })
      daemon.provide(name, { run: () => 1 })
      await daemon.registered
      return { daemon, address: String((await old.locate(name)).address) }
    }
    const tcp = 'tcp://127.0.0.1:*'
    const own = await told({ legacyAddress: tcp })
    assert.equal(own.address, own.daemon.legacyAddress?.replace('127.0.0.1', 'shop'))
    const ipc = await told({ legacyAddress: `ipc://${folder()}/old` })
    assert.equal(ipc.address, `ipc://${folder()}/old`)
    const said = await told({ legacyAddress: tcp, legacyAdvertise: 'tcp://door:2014' })
    assert.equal(said.address, 'tcp://door:2014')
  })
})

describe('calls to a ZeroJSON 1.0 service', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { context, also, daemon: start } = fixtures

  it('time out and can be cancelled, even while queued behind other calls', async () => {
    const silent = also(new Router({ linger: 0 }))
    const address = await silent.bind('tcp://127.0.0.1:*')
    const proxy = context().connect<{ first(): void; next(): void }>(address, 'org.pycom.silent', {
      version: '1.0',
    })
    const [first, next] = [new AbortController(), new AbortController()]
    const waiting = assert.rejects(
      async () => limited(proxy, { timeout: Number.POSITIVE_INFINITY, signal: first.signal }).first(),
      Cancelled,
    )
    await silent.receive(LONG_TIMEOUT)
    await assert.rejects(async () => limited(proxy, { timeout: 50 }).next(), ServiceNotAvailable)
    const cancelled = assert.rejects(
      async () => limited(proxy, { timeout: Number.POSITIVE_INFINITY, signal: next.signal }).next(),
      Cancelled,
    )
    next.abort()
    await cancelled
    first.abort()
    await waiting
    assert.equal(silent.tryReceive(), null, 'what was given up was not sent')
  })

  it('a ZeroJSON 1.0 call has delivered: false if only the request for its argument names may have run', async () => {
    using router = new Router({ linger: 0 })
    const legacy = context().connect(await router.bind('tcp://127.0.0.1:*'), 'com.foo.it', { version: '1.0' })
    for (const [args, name, delivered] of [
      [[1], 'ServiceNotAvailable', false],
      [{ a: 1 }, 'ConnectionLost', 'unknown'],
    ] as const) {
      const failure = assert.rejects(invoke(legacy, 'work', args), { name, delivered })
      const [id = ''] = await router.receive()
      await router.send([id, '', 'FAIL'])
      await failure
    }
  })

  it('a ZeroJSON 1.0 call that was sent fails with Timeout, which invites no retry', async () => {
    const [started, gate] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const { com, daemon } = await serve({
      ping: () => true,
      work() {
        started.resolve()
        return gate.promise
      },
    })
    const legacy = com.connect(daemon.address, 'com.foo.it', { version: '1.0' })
    await invoke(legacy, 'ping', {})
    const expected = { name: 'Timeout', message: /may have run the call$/ }
    await assert.rejects(invoke(legacy, 'work', {}, { timeout: 1000 }), expected)
    await started.promise
    gate.resolve()
  })

  it('an attachment is refused until its method declares it', async () => {
    const daemon = await start()
    const create = () => ({ store: (data?: Buffer) => data?.length })
    daemon.provide('com.foo.plain', create())
    daemon.provide('com.foo.raw', create(), { methods: { store: { raw: true } } })
    daemon.provide('com.foo.declared', create(), { methods: { store: { attachments: ['data', null] } } })
    daemon.provide('com.foo.forwarded', context().connect(daemon.address, 'com.foo.declared'))
    const store = (name: string, version: '1.0' | '2.0' = '1.0') =>
      invoke(context().connect(daemon.address, `com.foo.${name}`, { version }), 'store', [Buffer.from('abc')])

    await assert.rejects(store('plain'), {
      name: 'BadRequest',
      message: /no attachment.*option attachments$/,
    })
    assert.equal(await store('declared'), 3)
    for (const name of ['raw', 'forwarded'])
      await assert.rejects(store(name), { name: 'BadRequest', message: /Call it with ZeroJSON 2\.0$/ })
    assert.equal(await store('forwarded', '2.0'), 3)
  })

  it('a daemon with a certificate needs CURVE from ZeroJSON 1.0 clients, too', async () => {
    const certificate = Certificate.generate()
    const daemon = await start({ certificate })
    daemon.provide('com.foo.it', { work: () => 1 })
    const work = (address: string, timeout: number) =>
      invoke(context({ timeout }).connect(address, 'com.foo.it', { version: '1.0' }), 'work')
    assert.equal(await work(`${daemon.address}#${certificate.publicKey}`, 30_000), 1)

    // With a system's libzmq, no call reports a failed handshake
    if (isPatched)
      await assert.rejects(work(daemon.address, 60_000), { name: 'ConnectionLost', message: /needs #<key>/ })
    else await assert.rejects(work(daemon.address, 100), { name: 'Timeout' })
  })
})

const interpreter = findPython()
const pythonSuiteTitle = 'ZeroJSON 1.0 with a program in Python'

describeWith('a ZeroJSON 1.0 peer written with pyzmq', interpreter !== null, pythonSuiteTitle, () => {
  const { daemon: start, context, also } = useFixtures()

  const peer = (...args: string[]): Program =>
    also(new Program(interpreter ?? '', [join(import.meta.dirname, '../helpers/peer10.py'), ...args]))

  const asks = async (client: Program, ...frames: string[]): Promise<string[]> => {
    client.writeLine(JSON.stringify(frames))
    return JSON.parse(await client.readLine()) as string[]
  }

  it('a czmq client calls a Python server, with results, errors, sessions, attachments and introspection', async () => {
    const server = peer('server')
    interface Peer {
      echo(x: unknown): unknown
      count(): number
      reverse(data: Uint8Array): Uint8Array
      fail(): void
      other(): void
    }
    const com: Context = context()
    const proxy: Remote<Peer> = com.connect<Peer>(await server.readLine(), 'org.pycom.peer', {
      version: '1.0',
    })
    assert.deepEqual(await proxy.echo([1, 'ü']), { x: [1, 'ü'] })
    assert.deepEqual([await proxy.count(), await proxy.count()], [1, 2])
    assert.deepEqual(await proxy.reverse(Buffer.from('abc')), Buffer.from('cba'))
    await assert.rejects(async () => proxy.fail(), { code: 100500, message: 'user text' })
    await assert.rejects(async () => proxy.other(), { name: 'MethodNotFound' })
    assert.deepEqual((await introspect(proxy)).methods.echo?.required_arguments, ['x'])
    const answers = await Promise.all(Array.from({ length: 50 }, (_, each) => proxy.echo(each)))
    assert.deepEqual(
      answers,
      Array.from({ length: 50 }, (_, x) => ({ x })),
    )
  })

  it('a Python client calls a czmq daemon, with results, errors, sessions and attachments', async () => {
    const daemon = await start()
    daemon.provide(Demo)
    daemon.provide(Counter)
    const client = peer('client', daemon.address)
    assert.deepEqual(await asks(client, 'CALL', demo('echo', { x: 'ü' })), [
      'OK',
      '{"code":0,"result":{"x":"ü"}}',
    ])
    assert.deepEqual(await asks(client, 'CALL', demo('attach', {}), 'abc'), [
      'OK',
      '{"code":0,"result":{"size":3}}',
      'cba',
    ])
    assert.match((await asks(client, 'CALL', demo('x')))[1] ?? '', /"code":2/)
    const [, first = ''] = await asks(client, 'CALL', call({ interface: 'a.b', method: 'count', args: {} }))
    const { session_id } = JSON.parse(first) as { session_id: string }
    const [, second = ''] = await asks(
      client,
      'CALL',
      call({ interface: 'a.b', method: 'count', args: {}, session_id }),
    )
    assert.equal((JSON.parse(second) as { result: number }).result, 2)
  })

  it('a Python program uses a czmq nameserver to register and look up services', async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const server = peer('server')
    const address = await server.readLine()
    const client = peer('client', names.address)
    const ask = async (methodName: string, args: object): Promise<unknown> => {
      const frame = call({ interface: 'org.pycom.nameserver', method: methodName, args })
      return JSON.parse((await asks(client, 'CALL', frame))[1] ?? '') as unknown
    }
    const own = { address, interfaces: ['org.pycom.peer'], service: '/org/pycom/peer' }
    assert.deepEqual(await ask('register', own), { code: 0, result: {} })
    const refused = (await ask('register', { ...own, address: 'tcp://127.0.0.1:1' })) as Record<
      string,
      unknown
    >
    assert.equal(refused.code, 5)
    assert.match(
      String(refused.error),
      /^The service \/org\/pycom\/peer is registered at another address, tcp:/,
    )
    assert.deepEqual(await ask('locate', { interface: 'org.pycom.peer' }), { code: 0, result: own })
    assert.deepEqual(await ask('locate', { interface: 'org.nobody' }), {
      code: 3,
      error: 'Service not found',
    })
    assert.deepEqual(await ask('list_services', { interface: 'org\\.pycom' }), { code: 0, result: [own] })
    assert.match(JSON.stringify(await ask('list_services', { interface: '(' })), /"code":4/)
    const com = context({ nameserver: names.address })
    const [record] = await com.lookup('org.pycom.peer')
    assert.equal(record?.service, '/org/pycom/peer')
    const proxy = com.connect<{ echo(x: number): unknown }>(record?.address[0] ?? '', 'org.pycom.peer', {
      version: '1.0',
    })
    assert.deepEqual(await proxy.echo(1), { x: 1 })
  })

  it('a call to a Python server that has exited rejects with ServiceNotAvailable within the timeout', async () => {
    const server = peer('server', await freeAddress())
    const address = await server.readLine()
    await server.close()
    const proxy = context().connect<{ echo(x: number): unknown }>(address, 'org.pycom.peer', {
      version: '1.0',
    })
    await assert.rejects(async () => limited(proxy, { timeout: 200 }).echo(1), ServiceNotAvailable)
  })
})
