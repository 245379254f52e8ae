import assert from 'node:assert/strict'
import { networkInterfaces } from 'node:os'
import { Certificate, Dealer } from 'czmq'
import { collectGarbage } from '../../../../test/helpers/gc.ts'
import { skipWithout } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  assign,
  batch,
  type Context,
  call,
  current,
  type Daemon,
  introspect,
  invoke,
  Nameserver,
  ping,
  type Remote,
  ServiceNotAvailable,
  uriOf,
} from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { Stock } from '../helpers/stock.ts'

type Item = { total(): string }

/** A service that stores the proxies it receives, and calls them later. */
class Keeper {
  #stock: Remote<Stock> | undefined
  #item: Remote<Item> | undefined
  #tell: ((text: string) => Promise<string>) | undefined

  readonly methods = {
    keep: (stock: Remote<Stock>) => {
      this.#stock = stock
    },
    price: async (symbol: string) => (await this.#stock?.price(symbol)) ?? '',
    quotes: async () => {
      const seen: number[] = []
      for await (const each of (await this.#stock?.quotes(3)) ?? []) seen.push(each)
      return seen
    },
    uri: () => uriOf(this.#stock as object),
    stock: () => this.#stock as Remote<Stock>,
    keepItem: (item: Remote<Item>) => {
      this.#item = item
    },
    total: async () => (await this.#item?.total()) ?? '',
    keepFunction: (tell: (text: string) => Promise<string>) => {
      this.#tell = tell
    },
    tell: async (text: string) => (await this.#tell?.(text)) ?? '',
  }
}

type KeeperApi = Keeper['methods']

describe('a proxy that is passed to another peer', () => {
  const { daemon: start, context, also } = useFixtures()

  const stock = async (options: object = {}): Promise<Daemon> => {
    const daemon = await start(options)
    daemon.provide(Stock)
    return daemon
  }
  const keeper = async (options: object = {}): Promise<Daemon> => {
    const daemon = await start(options)
    daemon.provide('com.foo.keeper', new Keeper().methods)
    return daemon
  }
  const meet = (com: Context, other: Daemon, key: string = ''): Remote<KeeperApi> =>
    com.connect<KeeperApi>(`${other.address}${key}`, 'com.foo.keeper')

  it('connects directly to the service, and keeps working after the sender disconnects', async () => {
    const [one, other] = [await stock(), await keeper()]
    const [giver, asker] = [context(), context()]
    await meet(giver, other).keep(giver.connect<Stock>(one.address, 'com.foo.stock'))
    await giver.close()
    const keeps = meet(asker, other)
    assert.equal(await keeps.uri(), `com.foo.stock@${one.address}`)
    assert.equal(await keeps.price('ZMQ'), 'ZMQ in EUR')
    assert.deepEqual(await keeps.quotes(), [0, 1, 2])
    // The proxy is passed on again, and is called before it has arrived
    assert.equal(await keeps.stock().price('A'), 'A in EUR')
    await one.close()
    await assert.rejects(async () => keeps.price('ZMQ'), { name: 'SessionExpired' })
    // libzmq may still accept connections for a moment
    await until(async () => /No service responds at/.test(await keeps.price('ZMQ').catch(String)))
  })

  it("uses the sender's nameserver if the proxy was created by locate()", async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    const [one, other] = [await stock({ nameserver: names.address }), await keeper()]
    await one.registered
    const com = context({ nameserver: names.address })
    await meet(com, other).keep(await com.locate<Stock>('com.foo.stock'))
    assert.equal(await meet(com, other).price('ZMQ'), 'ZMQ in EUR')
    assert.equal(await meet(com, other).uri(), `name:com.foo.stock@${names.address}`)
  })

  it("carries the service's public key, and works only if the service accepts the recipient's key", async () => {
    const [a, b, c] = [Certificate.generate(), Certificate.generate(), Certificate.generate()]
    const [open, closed, other] = [
      await stock({ certificate: a, clients: [b, c] }),
      await stock({ certificate: a, clients: [c] }),
      await keeper({ certificate: b, clients: [c] }),
    ]
    const com = context({ certificate: c })
    const keeps = meet(com, other, `#${b.publicKey}`)
    await keeps.keep(com.connect<Stock>(`${open.address}#${a.publicKey}`, 'com.foo.stock'))
    assert.equal(await keeps.price('ZMQ'), 'ZMQ in EUR')
    const refused = com.connect<Stock>(`${closed.address}#${a.publicKey}`, 'com.foo.stock')
    assert.equal(await refused.price('ZMQ'), 'ZMQ in EUR')
    await keeps.keep(refused)
    await assert.rejects(async () => keeps.price('ZMQ'), { message: /rejected this client's key/ })
    const keyless = com.connect<Stock>('tcp://10.255.0.1:2013', 'com.foo.stock')
    await assert.rejects(async () => keeps.keep(keyless), {
      name: 'AccessDenied',
      message: /tcp:\/\/10\.255\.0\.1:2013 has no key/,
    })
  })

  it('is refused if a peer on another machine sends it with an address that is local to the recipient', async () => {
    const one = await stock()
    const [{ address: outside } = { address: undefined }] = Object.values(networkInterfaces())
      .flatMap((each) => each ?? [])
      .filter(({ internal, family }) => !internal && family === 'IPv4')
    const open = await keeper({ address: 'tcp://0.0.0.0:*', insecure: true })
    const port = open.address.split(':').at(-1)
    const here = context().connect<KeeperApi>(`tcp://127.0.0.1:${port}`, 'com.foo.keeper')
    await here.keep(context().connect<Stock>(one.address, 'com.foo.stock'))
    assert.equal(await here.price('ZMQ'), 'ZMQ in EUR')
    // A message that passed through a proxy has an extra routing frame, and could be from any machine
    const callers: [string, string[]][] = [[`tcp://127.0.0.1:${port}`, ['behind a proxy']]]
    if (outside !== undefined) callers.push([`tcp://${outside}:${port}`, []])
    for (const [address, hops] of callers) {
      const stranger = also(new Dealer({ linger: 0 }))
      stranger.connect(address)
      const ask = async (command: string, header: object): Promise<Record<string, unknown>> => {
        await stranger.send([...hops, '', command, JSON.stringify(header)])
        for (;;) {
          const [, answered, json] = (await stranger.receive({ timeout: 60_000 })).slice(hops.length)
          if (String(answered) !== 'PING') return JSON.parse(String(json))
        }
      }
      assert.equal((await ask('HELLO', { version: '2.0' })).code, 0)
      let id = 0
      const does = (method: string, ...args: unknown[]): Promise<Record<string, unknown>> =>
        ask('CALL', { id: ++id, interface: 'com.foo.keeper', method, args })
      const names = async (uri: string): Promise<unknown> =>
        (await does('keep', { $: 'ref', v: { proxy: uri } })).code
      for (const uri of [
        `com.foo.stock@${one.address}`,
        'com.foo.stock@ipc:///run/stock',
        'com.foo.stock@inproc://stock',
        `name:com.foo.stock@${one.address}`,
      ])
        assert.equal(await names(uri), 5, uri)
      // 127.1 resolves to 127.0.0.1, as any host name could
      assert.equal(await names(`com.foo.stock@${one.address.replace('127.0.0.1', '127.1')}`), 0)
      const answer = await does('price', 'ZMQ')
      assert.match(String(answer.error), /leads to this machine/)
      assert.equal(await names('com.foo.stock@tcp://192.0.2.77:2013'), 0)
    }
    assert.equal(one.statistics.sessions, 1)
  })

  it('cannot use a loopback address that a nameserver on another machine returns', async function () {
    const [{ address } = { address: undefined }] = Object.values(networkInterfaces())
      .flatMap((each) => each ?? [])
      .filter(({ internal, family }) => !internal && family === 'IPv4')
    if (address === undefined) return skipWithout(this, 'an external IPv4 address')
    const open = { address: 'tcp://0.0.0.0:*', insecure: true }
    const outside = (each: { address: string }): string => each.address.replace('0.0.0.0', address)
    const [one, names] = [await stock(open), also(await Nameserver.start(open))]
    const nameserver = outside(names)
    const owner = context({ nameserver }).nameserver()
    const inside = one.address.replace('0.0.0.0', '127.0.0.1')
    await owner.register([inside], ['com.foo.stock'], '/inside')
    await owner.register([inside, outside(one)], ['com.foo.stock'], '/both')
    const named = context({ nameserver, reach: 'anywhere' })
    const both = await named.locate<Stock>('com.foo.stock', { service: '/both' })
    assert.equal(await both.price('ZMQ'), 'ZMQ in EUR')
    await assert.rejects(named.locate('com.foo.stock', { service: '/inside' }), { name: 'AccessDenied' })
  })

  it('forwards calls through its sender if the service is not directly reachable', async () => {
    const [inside, other] = [await stock({ address: 'inproc://passed-on' }), await keeper()]
    const com = context()
    const keeps = meet(com, other)
    await keeps.keep(com.connect<Stock>(inside.address, 'com.foo.stock'))
    assert.equal(await keeps.price('ZMQ'), 'ZMQ in EUR')
    assert.deepEqual(await keeps.quotes(), [0, 1, 2])
    assert.equal(await keeps.stock().price('A'), 'A in EUR')
  })

  it('can refer to a remote object or a function for as long as the sender stays connected', async () => {
    const [one, other] = [await stock(), await keeper()]
    const [giver, asker] = [context(), context()]
    const given = meet(giver, other)
    await given.keepItem(await giver.connect<Stock>(one.address, 'com.foo.stock').order('ZMQ'))
    await given.keepFunction(async (text) => text.toUpperCase())
    const keeps = meet(asker, other)
    assert.equal(await keeps.total(), 'total of ZMQ')
    // The keeper passes the giver's function on to another keeper
    const third = await keeper()
    const far = await start()
    far.provide('com.foo.agent', {
      lend: (tell: (text: string) => Promise<string>) => meet(asker, third).keepFunction(tell),
    })
    const agent = giver.connect<{ lend(tell: (text: string) => Promise<string>): Promise<void> }>(
      far.address,
      'com.foo.agent',
    )
    await agent.lend(async (text) => `${text}!`)
    assert.equal(await meet(asker, third).tell('hey'), 'hey!')
    await giver.close()
    await assert.rejects(
      async () => keeps.total(),
      (error: Error) => {
        assert.match(error.message, /connection (was|is) (closed|lost)|The client has disconnected/)
        return !(error instanceof ServiceNotAvailable && error.delivered)
      },
    )
  })

  it('uses bounded memory when proxies for 20,000 different addresses are created', async () => {
    const one = await stock()
    const com = context()
    const early = com.connect<Stock>(one.address, 'com.foo.stock')
    const used = (): number => {
      collectGarbage()
      return process.memoryUsage().heapUsed
    }
    const before = used()
    for (let each = 0; each < 20_000; each++) com.connect<Stock>(`ipc:///nowhere/${each}`, 'com.foo.stock')
    assert(used() - before < 20e6, `${used() - before} bytes`)
    assert.equal(await early.price('ZMQ'), 'ZMQ in EUR')
    assert.equal(await com.connect<Stock>(one.address, 'com.foo.stock').count(), 1)
    assert.equal(one.statistics.sessions, 1)
    await com.close()
    await assert.rejects(async () => early.price('ZMQ'), { message: /closed/ })
  })

  it('can be passed to provide(), so that a second daemon forwards calls to the service', async () => {
    const [one, front] = [await stock(), await start()]
    const inside = context()
    const behind = inside.connect<Stock>(one.address, 'com.foo.stock')
    front.provide('com.foo.front', behind, { sharedSessions: true })
    const legacy = inside.connect(one.address, 'com.foo.stock', { version: '1.0' })
    front.provide('com.foo.old', legacy, { sharedSessions: true })
    const outside = context()
    const proxy = outside.connect<Stock>(front.address, 'com.foo.front')
    assert.equal(await proxy.price('ZMQ'), 'ZMQ in EUR')
    assert.equal(await invoke(proxy, 'price', { symbol: 'A', currency: 'USD' }), 'A in USD')
    await assign(proxy, 'open', 5)
    assert.deepEqual([await proxy.open, await behind.open], [5, 5])
    const quotes: number[] = []
    for await (const each of proxy.quotes(3)) quotes.push(each)
    assert.deepEqual(quotes, [0, 1, 2])
    assert.equal(await proxy.subscribe((quote) => quote + 1), 8)
    const order = await proxy.order('ZMQ')
    assert.deepEqual([await order.total(), await proxy.isOwn(order)], ['total of ZMQ', true])
    assert.deepEqual(await batch(proxy, (each) => [each.price('A'), each.price('B')]), [
      'A in EUR',
      'B in EUR',
    ])
    assert((await introspect(proxy)).methods.price)
    await assert.rejects(async () => proxy.fail(), { type: 'TypeError', message: 'this is wrong' })
    await assert.rejects(async () => call(proxy, { wants: '2' }).price('A'), /com\.foo\.stock has no version/)
    const loose = proxy as unknown as { prise(): Promise<void> }
    await assert.rejects(async () => loose.prise(), {
      name: 'MethodNotFound',
      message: /did you mean 'price'/,
    })
    // ZeroJSON 1.0 works on either side of the front daemon
    const old = outside.connect<Stock>(front.address, 'com.foo.front', { version: '1.0' })
    assert.equal(await old.price('ZMQ', 'USD'), 'ZMQ in USD')
    assert.equal(await outside.connect<Stock>(front.address, 'com.foo.old').price('A'), 'A in EUR')
    assert.equal(front.unprovide(behind), true)
    await assert.rejects(async () => proxy.price('A'), { name: 'Moved' })
  })
  it("forwards the 'ahead' option, call annotations and reply annotations when a second daemon provides the proxy", async () => {
    const [one, front] = [await start(), await start()]
    let made = 0
    one.provide('com.foo.queue', {
      *jobs() {
        while (made < 50) yield ++made
      },
      greet() {
        const { annotations, reply } = current()
        reply.annotations.greeting = `hello ${annotations.name}`
      },
    })
    interface Queue {
      jobs(): AsyncGenerator<number>
      greet(): void
    }
    const behind = context().connect<Queue>(one.address, 'com.foo.queue')
    front.provide('com.foo.queue', behind)
    const queue = context().connect<Queue>(front.address, 'com.foo.queue')
    const jobs = await call(queue, { ahead: 0 }).jobs()
    for (const expected of [1, 2]) {
      assert.equal((await jobs.next()).value, expected)
      // After these round trips, any prefetched items would have been produced
      for (const each of [queue, behind]) await ping(each)
      assert.equal(made, expected)
    }
    await jobs.return?.(undefined)
    const told: object[] = []
    const annotated = (each: object): void => void told.push({ ...each })
    await call(queue, { annotations: { name: 'Ada' }, annotated }).greet()
    assert.deepEqual(told, [{ greeting: 'hello Ada' }])
  })
})
