import assert from 'node:assert/strict'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { once } from 'node:events'
import { Certificate } from 'czmq'
import { HttpGateway } from '../../src/http.ts'
import {
  Busy,
  batchSettled,
  call,
  current,
  type Daemon,
  expose,
  invoke,
  Nameserver,
  oneway,
  outsideCalls,
  ping,
} from '../../src/index.ts'
import { deferred, useFixtures } from '../helpers/fixtures.ts'
import { useServe } from '../helpers/serve.ts'

const throwWith = (fields: object) => (): void => {
  throw Object.assign(new Error('Failed'), fields)
}

describe('the exceptions to documented rules:', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { daemon: start, context, also } = fixtures
  const startNameserver = async () => also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address

  it('a plain object cannot expose a reserved name', () => {
    for (const name of ['then', 'toJSON', 'introspect', 'constructor'])
      assert.throws(() => expose({ [name]: () => 1 }), /cannot be exposed/)
  })

  it("an error's data becomes a string if it cannot be sent, and its code must be an integer", async () => {
    const { proxy } = await serve({ fail: throwWith({ data: new WeakMap(), code: 1000.5 }) })
    await assert.rejects(proxy.fail(), { data: '[object WeakMap]', code: 1 })
  })

  it('a method that throws Busy runs again', async () => {
    let count = 0
    const { proxy } = await serve({
      work() {
        if (++count === 1) throw new Busy('Not yet', { retry: 1 })
        return count
      },
    })
    assert.equal(await proxy.work(), 2)
  })

  it('the stack limits the number of arguments', async () => {
    const { proxy } = await serve({ count: (...args: number[]) => args.length })
    await assert.rejects(invoke(proxy, 'count', new Array(300_000).fill(0)), /call stack/)
  })

  it('batchSettled skips the calls after a cancellation', async () => {
    const stop = new AbortController()
    let count = 0
    const { proxy } = await serve({
      async wait() {
        stop.abort()
        await once(current().signal, 'abort')
      },
      add: () => ++count,
    })
    const outcomes = batchSettled(call(proxy, { signal: stop.signal }), (each) => [each.wait(), each.add()])
    await assert.rejects(outcomes, { name: 'Cancelled' })
    await ping(proxy)
    assert.equal(await proxy.add(), 1)
  })

  it('outsideCalls and ZeroJSON 1.0 do not forward the correlation id', async () => {
    const service = { id: () => current().correlationId }
    const { proxy: backend, com, daemon } = await serve(service)
    const legacy = com.connect<typeof service>(daemon.address, 'com.foo.it', { version: '1.0' })
    const { proxy } = await serve({
      ids: () => Promise.all([backend.id(), outsideCalls(() => backend.id()), legacy.id()]),
    })
    const ids = await call(proxy, { correlationId: 'first' }).ids()
    assert.deepEqual(
      ids.map((each) => each === 'first'),
      [true, false, false],
    )
  })

  it('a copy loses shared objects, symbol keys, properties of arrays, and subclasses', async () => {
    const { proxy } = await serve({ echo: (values: unknown[]) => values })
    const shared = { [Symbol('key')]: 1 }
    const values = [shared, shared, Object.assign([1], { unit: 'm' }), new (class extends Map {})()]
    const [error, ...copies] = await proxy.echo([new TypeError('Failed'), ...values])
    assert.deepEqual(copies, [{}, {}, [1], new Map()])
    assert.notEqual(copies[0], copies[1])
    assert.deepEqual([error?.constructor, String(error)], [Error, 'TypeError: Failed'])
  })

  it('the arguments of a declared one-way method are not copied before the connection is made', async () => {
    const [daemon, received, bytes] = [await start(), deferred<Buffer>(), Buffer.from('old')]
    daemon.provide('com.foo.it', { put: received.resolve }, { methods: { put: { oneway: true } } })
    const sent = invoke(context().connect(daemon.address, 'com.foo.it'), 'put', [bytes])
    bytes.write('new')
    await sent
    assert.equal(String(await received.promise), 'new')
  })

  it('a call that waits for a hook is overtaken', async () => {
    let count = 0
    const { proxy, daemon } = await serve({ first: () => ++count, second: () => ++count })
    const gate = deferred()
    daemon.use(({ method }, next) => (method === 'first' ? gate.promise.then(next) : next()))
    assert.deepEqual(await Promise.all([proxy.first(), proxy.second().finally(gate.resolve)]), [2, 1])
  })

  it('a ZeroJSON 1.0 call that times out has delivered: false, but its message says that it may have run', async () => {
    const [started, gate] = [deferred(), deferred()]
    const { com, daemon } = await serve({
      ping: () => true,
      work() {
        started.resolve()
        return gate.promise
      },
    })
    const legacy = com.connect(daemon.address, 'com.foo.it', { version: '1.0' })
    await invoke(legacy, 'ping', {})
    const expected = { name: 'ServiceNotAvailable', delivered: false, message: /may have run the call$/ }
    await assert.rejects(invoke(legacy, 'work', {}, { timeout: 1000 }), expected)
    await started.promise
    gate.resolve()
  })

  it('a daemon uses libzmq for features that direct connections lack', async () => {
    const tcp = 'tcp://127.0.0.1:*'
    for (const options of [{ legacyAddress: tcp }, { address: [tcp, 'inproc://mixed'] }])
      assert.equal((await start(options)).transport, 'libzmq')
  })

  it('a daemon traces each call of a batch', async () => {
    const { proxy } = await serve({ work: () => 0 })
    const kinds: unknown[] = []
    const record = (event: unknown): void => void kinds.push(Reflect.get(Object(event), 'kind'))
    subscribe('tracing:czmq:remote:serve:start', record)
    also({ close: () => unsubscribe('tracing:czmq:remote:serve:start', record) })
    await batchSettled(proxy, (each) => [each.work(), each.work()])
    assert.deepEqual(kinds, [undefined, undefined])
  })

  it('the HTTP gateway returns null for NaN, and cannot return a nested stream', async () => {
    const nameserver = await startNameserver()
    const daemon = await start({ nameserver })
    daemon.provide('com.foo.it', { nan: () => Number.NaN, nested: () => ({ items: [1].values() }) })
    await daemon.registered
    const { url } = also(await HttpGateway.start({ context: context({ nameserver }) }))
    const post = (method: string) => fetch(`${url}call/com.foo.it/${method}`, { method: 'POST' })
    assert.deepEqual([await (await post('nan')).json(), (await post('nested')).status], [null, 501])
  })

  it('a ping is not traced', async () => {
    const { proxy } = await serve({ work: () => 0 })
    const events: unknown[] = []
    const record = (event: unknown): void => void events.push(event)
    subscribe('tracing:czmq:remote:call:start', record)
    also({ close: () => unsubscribe('tracing:czmq:remote:call:start', record) })
    await Promise.all([ping(proxy), proxy.work()])
    assert.equal(events.length, 1)
  })

  it("a received proxy does not send the context's token to another service", async () => {
    const backend = await serve({ token: () => current().caller.token })
    const { proxy, com } = await serve({ backend: (): { token(): unknown } => backend.proxy })
    com.token = 'secret'
    const received = await proxy.backend()
    assert.equal(await received.token(), null)
    assert.equal(await call(received, { token: 'given' }).token(), 'given')
  })

  it('a daemon with a certificate needs CURVE from ZeroJSON 1.0 clients, too', async () => {
    const certificate = Certificate.generate()
    const daemon = await start({ certificate })
    daemon.provide('com.foo.it', { work: () => 1 })
    const work = (address: string, timeout: number) =>
      invoke(context({ timeout }).connect(address, 'com.foo.it', { version: '1.0' }), 'work')
    assert.equal(await work(`${daemon.address}#${certificate.publicKey}`, 30_000), 1)
    await assert.rejects(work(daemon.address, 100), { name: 'ServiceNotAvailable' })
  })

  it('a proxy with a session stays with a service that has withdrawn the interface', async () => {
    class Basket {
      size(): number {
        return 0
      }
    }
    const nameserver = await startNameserver()
    const startService = async () => {
      const daemon = await start({ nameserver })
      daemon.provide('com.foo.basket', Basket, { instance: 'session', methods: { size: {} } })
      await daemon.registered
      return daemon
    }
    const [first, com] = [await startService(), context({ nameserver })]
    const basket = await com.locate<Basket>('com.foo.basket')
    await startService()
    first.unprovide('com.foo.basket')
    await first.registered
    await assert.rejects(basket.size(), { name: 'Moved' })
    assert.equal(await (await com.locate<Basket>('com.foo.basket')).size(), 0)
  })

  it('a one-way call is dropped if its session is lost and it has waited for a successor', async () => {
    class Basket {
      count = 0
      add(): number {
        return ++this.count
      }
    }
    const nameserver = await startNameserver()
    const provide = (daemon: Daemon): Promise<void> => {
      daemon.provide('com.foo.basket', Basket, { instance: 'session', methods: { add: {} } })
      return daemon.registered
    }
    const [first, com] = [await start({ nameserver }), context({ nameserver })]
    await provide(first)
    const basket = await com.locate<Basket>('com.foo.basket')
    await basket.add()
    await first.close()
    await com.lookup('com.foo.basket')
    const warned = once(process, 'warning')
    oneway(basket).add()
    // After two more lookups, the call's own lookup has found no service
    for (const _ of [1, 2]) await com.lookup('com.foo.basket')
    await provide(await start({ nameserver }))
    assert.match(String(await warned), /may not have arrived: "SessionExpired/)
    assert.equal(await basket.add(), 1)
  })

  it('the HTTP gateway lists only exposed interfaces, and cannot return an object by reference', async () => {
    const nameserver = await startNameserver()
    const daemon = await start({ nameserver })
    for (const name of ['com.foo.shown', 'com.foo.hidden'])
      daemon.provide(name, { open: () => expose({ get: () => 1 }) })
    await daemon.registered
    const { url } = also(await HttpGateway.start({ context: context({ nameserver }), names: /shown/ }))
    assert.deepEqual((await (await fetch(`${url}services`)).text()).match(/com\.foo\.\w+/g), [
      'com.foo.shown',
    ])
    assert.equal((await fetch(`${url}call/com.foo.shown/open`, { method: 'POST' })).status, 501)
  })
})
