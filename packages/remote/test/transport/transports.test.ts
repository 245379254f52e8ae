import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { Certificate } from 'czmq'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { itIf } from '../../../../test/helpers/skip.ts'
import { until } from '../../../../test/helpers/until.ts'
import { batch, call, current, expose, Nameserver, oneway, ping, type RemoteError } from '../../src/index.ts'
import { getRetryDelay } from '../../src/transport/connector.ts'
import { probe } from '../../src/transport/probe.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

interface WhoAmIApi {
  who(): string
  wait(): Promise<string>
  note(value: unknown): void
}

const itOnPosix = itIf('a POSIX system', process.platform !== 'win32')

for (const { name, options } of TRANSPORTS)
  describe(`the ${name} transport`, () => {
    const { also, context, daemon } = useFixtures()
    const folder = freshFolder()

    async function serve(who: string, more: Parameters<typeof daemon>[0] = {}) {
      const service = await daemon({ ...options, grace: 60_000, ...more })
      const gate = Promise.withResolvers<void>()
      const notes: unknown[] = []
      also({ close: () => gate.resolve() })
      service.provide('test.who', {
        who: () => who,
        wait: () => gate.promise.then(() => who),
        note: (value: unknown) => void notes.push(value),
      })
      await service.registered
      return { service, gate, notes }
    }

    const connect = (address: string, more: Parameters<typeof context>[0] = {}) =>
      context({ ...options, ...more }).connect<WhoAmIApi>(address, 'test.who')

    /**
     * Returns the error of a call after a connection attempt has failed. Retries with longer timeouts,
     * because the attempt may outlast the call on a busy machine.
     */
    async function failureAt(address: string): Promise<RemoteError> {
      for (let connectTimeout = 60; ; connectTimeout *= 2) {
        const error = await connect(address, { connectTimeout })
          .who()
          .then(assert.fail, (each: RemoteError) => each)
        if (error.cause || error.name !== 'ServiceNotAvailable') return error
      }
    }

    async function plainServer(serving: (socket: Socket) => void): Promise<string> {
      const server = also(createServer((socket) => serving(socket.on('error', () => undefined))))
      await once(server.listen(0, '127.0.0.1'), 'listening')
      return `tcp://127.0.0.1:${(server.address() as AddressInfo).port}`
    }

    it('is reported by daemon.transport and context.transportTo()', async () => {
      const { service } = await serve('one', { heartbeat: { timeout: 8000 } })
      assert.deepEqual([service.transport, context(options).transportTo(service.address)], [name, name])
    })

    itOnPosix('reports why it cannot connect', async () => {
      assert.match((await failureAt(`ipc://${folder()}/missing`)).message, /No service responds at .*ENOENT/)
      const { message } = await failureAt(await plainServer((socket) => socket.destroy()))
      assert.match(message, /a forwarder without a service/)
      // Only the direct transport can rule out a daemon with a certificate
      if (name === 'direct') assert.doesNotMatch(message, /key/)
      else assert.match(message, /behind it\. Or the daemon has a certificate, so its key is needed/)
    })

    it("rejects with ServiceNotAvailable if the peer is a web server or echoes the client's own bytes", async () => {
      const page = `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\n\r\n${'Bad request. '.repeat(9)}`
      const web = await plainServer((socket) => socket.once('data', () => socket.end(page)))
      // A connection to itself returns whatever is sent
      const echo = await plainServer((socket) => socket.pipe(socket))
      for (const each of [web, echo]) assert.equal((await failureAt(each)).name, 'ServiceNotAvailable')
    })

    itOnPosix('gives each call its own connectTimeout', async () => {
      const proxy = connect(`ipc://${folder()}/missing`, { connectTimeout: 200 })
      let first: Promise<void> | undefined
      await withStoppedClock(async (advance) => {
        first = assert.rejects(async () => proxy.who(), { name: 'ServiceNotAvailable' })
        const brief = call(proxy, { timeout: 100 }).who()
        advance(100)
        await assert.rejects(async () => brief, /within 100 ms/)
      })
      const start = performance.now()
      await assert.rejects(async () => proxy.who(), { name: 'ServiceNotAvailable' })
      assert.ok(performance.now() - start >= 199)
      await first
    })

    itOnPosix(
      'replaces only a stale socket at an ipc:// path, and fails with EADDRINUSE if the path is in use',
      async () => {
        const address = `ipc://${folder()}/socket`
        const results = await Promise.allSettled([serve('one', { address }), serve('one', { address })])
        const refusals = results.flatMap((each) => (each.status === 'rejected' ? [each.reason.code] : []))
        assert.deepEqual([refusals, await connect(address).who()], [['EADDRINUSE'], 'one'])
        for (const each of results) if (each.status === 'fulfilled') await each.value.service.close()
        await serve('two', { address })
        assert.equal(await connect(address).who(), 'two')
        writeFileSync(`${folder()}/file`, 'a novel')
        await assert.rejects(serve('three', { address: `ipc://${folder()}/file` }), { code: 'EADDRINUSE' })
        assert.equal(readFileSync(`${folder()}/file`, 'utf8'), 'a novel')
      },
    )

    it('sends new calls to a new daemon at the same address while the old daemon finishes its calls', async () => {
      const [old, next] = [await serve('old'), await serve('new')]
      const forwarder = also(new Forwarder())
      forwarder.backends = [old.service.address, old.service.address, next.service.address]
      const proxy = connect(await forwarder.start())
      const running = proxy.wait()
      await ping(proxy)
      const closing = old.service.close()
      assert.equal(await proxy.who(), 'new')
      if (name === 'direct') {
        const reason = await new Promise((resolve) =>
          probe(old.service.address, (error) => resolve(error?.code)),
        )
        assert.equal(reason, 'ECONNREFUSED')
      }
      old.gate.resolve()
      assert.equal(await running, 'old')
      await closing
    })

    it('reaches the healthy one of two backends behind a round-robin balancer', async () => {
      const { service } = await serve('healthy')
      const forwarder = also(new Forwarder())
      forwarder.backends = [await plainServer((socket) => socket.destroy()), service.address]
      assert.equal(await connect(await forwarder.start()).who(), 'healthy')
    })

    it('finds the successor of a closed service through the nameserver, and delivers the pending call there', async () => {
      const { address: nameserver } = also(
        await Nameserver.start({ address: 'tcp://127.0.0.1:*', ...options }),
      )
      const old = await serve('old', { nameserver, service: '/who' })
      const com = context({ ...options, nameserver })
      const proxy = await com.locate<WhoAmIApi>('test.who')
      await old.service.close()
      const waiting = proxy.who()
      assert.deepEqual(await com.lookup('test.who'), [])
      await serve('new', { nameserver, service: '/who' })
      assert.equal(await waiting, 'new')
    })

    it('delivers one-way calls before close() resolves, including large calls and calls made before connecting', async () => {
      const { address: nameserver } = also(
        await Nameserver.start({ address: 'tcp://127.0.0.1:*', ...options }),
      )
      const { service, notes } = await serve('one', { nameserver })
      for (const uri of [service.uriOf('test.who'), 'name:test.who']) {
        const com = context({ ...options, nameserver })
        for (const each of [1, 2]) oneway(com.proxy<WhoAmIApi>(uri)).note(each)
        await com.close()
      }
      const com = context(options)
      const proxy = com.connect<WhoAmIApi>(service.address, 'test.who')
      await ping(proxy)
      oneway(proxy).note(Buffer.alloc(3_000_000))
      await com.close()
      oneway(proxy).note('too late')
      assert.deepEqual([notes.slice(0, 4), (notes[4] as Buffer).length], [[1, 2, 1, 2], 3_000_000])
    })

    it('delivers a one-way batch before a context closes', async () => {
      const { service, notes } = await serve('one')
      const com = context(options)
      const sent = batch(oneway(com.connect<WhoAmIApi>(service.address, 'test.who')), (each) => [
        each.note(1),
      ])
      await com.close()
      await sent
      assert.deepEqual(notes, [1])
    })

    it('delivers one-way calls of ZeroJSON 1.0 before a context closes', async () => {
      const { service, notes } = await serve('one')
      const com = context(options)
      const proxy = com.connect<WhoAmIApi>(service.address, 'test.who', { version: '1.0' })
      for (const each of [1, 2]) oneway(proxy).note(each)
      await com.close()
      assert.deepEqual(notes, [1, 2])
    })

    it('warns when a context closes with a one-way call that was sent on a broken connection', async () => {
      const [{ service }, forwarder] = [await serve('one'), also(new Forwarder())]
      forwarder.backends = [service.address]
      const com = context(options)
      const proxy = com.connect<WhoAmIApi>(await forwarder.start(), 'test.who')
      await ping(proxy)
      forwarder.backends = []
      forwarder.reset()
      oneway(proxy).note(1)
      await until(() => forwarder.connections > 1)
      const warned = once(process, 'warning')
      await com.close()
      assert.equal(((await warned)[0] as Error).name, 'DeliveryWarning')
    })

    itOnPosix('warns if a context closes with one-way calls that cannot be delivered', async () => {
      const com = context({ ...options, connectTimeout: 20 })
      const warned = once(process, 'warning')
      oneway(com.connect<WhoAmIApi>(`ipc://${folder()}/missing`, 'test.who')).note(1)
      await com.close()
      assert.equal(((await warned)[0] as Error).name, 'DeliveryWarning')
    })
  })

describe('a client', () => {
  const { also, context, daemon } = useFixtures()
  const folder = freshFolder()

  it('without a certificate keeps its generated key and its session after reconnecting', async () => {
    const certificate = Certificate.generate()
    const service = await daemon({ certificate })
    const forwarder = also(new Forwarder())
    forwarder.backends = [service.address]
    service.provide(
      'test.key',
      {
        async key() {
          if (!current().session.has('cut')) forwarder.reset()
          current().session.set('cut', true)
          await until(() => forwarder.connections > 1)
          return current().caller.key
        },
      },
      { sessions: true },
    )
    const address = `${await forwarder.start()}#${certificate.publicKey}`
    const proxy = context({ patience: 60_000 }).connect<{ key(): Promise<string> }>(address, 'test.key')
    assert.equal(await proxy.key(), await proxy.key())
  })

  it('queues a one-way call on a remote object until the connection is restored', async () => {
    const [service, forwarder] = [await daemon(), also(new Forwarder())]
    const notes: unknown[] = []
    service.provide('test.notes', {
      open: () => expose({ note: (value: unknown) => void notes.push(value) }),
    })
    forwarder.backends = [service.address]
    const book = await context({ patience: 60_000 })
      .connect<{ open(): WhoAmIApi }>(await forwarder.start(), 'test.notes')
      .open()
    forwarder.backends = []
    forwarder.reset()
    await until(() => forwarder.connections > 1)
    oneway(book).note(1)
    forwarder.backends = [service.address]
    await book.note(2)
    assert.deepEqual(notes, [1, 2])
  })

  itOnPosix('reports why it cannot connect with ZeroJSON 1.0', async () => {
    const proxy = context().connect<WhoAmIApi>(`ipc://${folder()}/missing`, 'test.who', { version: '1.0' })
    let message = ''
    // A busy machine may need longer for the probe than the call waits
    for (let timeout = 20; !message.includes(':') && timeout < 30_000; timeout *= 2)
      message = await call(proxy, { timeout })
        .who()
        .then(assert.fail, (error: Error) => error.message)
    assert.match(message, /no reply within .*ENOENT/)
  })

  it('waits longer after each failed connection attempt, up to about a second', () => {
    const [first = 0, fourth = 0, last = 0] = [1, 4, 5000].map(getRetryDelay)
    assert.ok(first <= 120 && fourth > 2 * first && last >= 800 && last <= 1200)
  })
})

describe('the choice of a transport', () => {
  const { daemon: start } = useFixtures()

  it('a daemon uses libzmq for features that direct connections lack', async () => {
    const tcp = 'tcp://127.0.0.1:*'
    for (const options of [{ legacyAddress: tcp }, { address: [tcp, 'inproc://mixed'] }])
      assert.equal((await start(options)).transport, 'libzmq')
  })
})
