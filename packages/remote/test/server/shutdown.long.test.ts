import assert from 'node:assert/strict'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  batch,
  ConnectionLost,
  call,
  current,
  type Daemon,
  Moved,
  Nameserver,
  oneway,
  ping,
  ServiceNotAvailable,
} from '../../src/index.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a draining daemon on a slow connection', () => {
  const { also, context, daemon } = useFixtures()

  it('waits for a one-way call that takes more than a second to arrive', async () => {
    const service = await daemon({ grace: 60_000 })
    const stored: number[] = []
    const store = ({ length }: Uint8Array): void => void stored.push(length)
    service.provide('test.shop', { store })
    const began = Promise.withResolvers<void>()
    let slowUntil = 0
    // Until `slowUntil`, forward 4 kB every 10 ms
    const throttle = (chunk: Buffer): Promise<Buffer> => {
      if (chunk.length > 1000) began.resolve()
      return sleep(performance.now() < slowUntil ? chunk.length / 400 : 0, chunk)
    }
    const forwarder = also(new Forwarder(service.address))
    forwarder.through = (direction) => (direction === 'toBackend' ? mapChunks(throttle) : undefined)
    const shop = context().connect<{ store: typeof store }>(await forwarder.start(), 'test.shop')
    await ping(shop)
    slowUntil = performance.now() + 1200
    oneway(shop).store(new Uint8Array(2_000_000))
    await began.promise
    await service.close()
    assert.deepEqual(stored, [2_000_000])
  })

  it('waits for a one-way call in transit even if its event loop is blocked for more than a second', async () => {
    const service = await daemon({ grace: 60_000 })
    const stored: string[] = []
    const store = (text: string): void => void stored.push(text)
    service.provide('test.shop', { store })
    const unblocked = Promise.withResolvers<void>()
    // Hold the call until the daemon has announced its shutdown, and has then been blocked
    const hold = async (chunk: Buffer): Promise<Buffer> => {
      if (chunk.includes('in transit')) await unblocked.promise
      if (chunk.includes('"draining":true')) {
        blockEventLoop(1100)
        // This timer fires after those that expired meanwhile
        setTimeout(unblocked.resolve, 1)
      }
      return chunk
    }
    const forwarder = also(new Forwarder(service.address))
    forwarder.through = () => mapChunks(hold)
    const shop = context().connect<{ store: typeof store }>(await forwarder.start(), 'test.shop')
    await ping(shop)
    oneway(shop).store('in transit')
    await service.close()
    assert.deepEqual(stored, ['in transit'])
  })
})

describe('when a daemon shuts down', function () {
  this.timeout(180_000)
  const { daemon: start, context, also } = useFixtures()
  const folder = freshFolder()

  it('new calls are refused, and running calls finish', async () => {
    const daemon = await start({ grace: 60_000 })
    const gate = Promise.withResolvers<void>()
    daemon.provide('com.foo.gate', { wait: () => gate.promise.then(() => 'finished') })
    const proxy = context().connect<{ wait(): Promise<string> }>(daemon.address, 'com.foo.gate')
    const running = proxy.wait()
    await ping(proxy)
    const closing = daemon.close()
    await assert.rejects(async () => call(proxy, { retries: 0 }).wait(), Moved)
    gate.resolve()
    assert.equal(await running, 'finished')
    await closing
  })

  it('running one-way calls and streams are allowed to finish', async () => {
    const daemon = await start({ grace: 60_000 })
    const gate = Promise.withResolvers<void>()
    let finished = 0
    daemon.provide('com.foo.gate', {
      wait: async () => {
        await gate.promise
        finished++
      },
      async *numbers() {
        for (let each = 0; each < 10; each++) {
          if (each === 8) await gate.promise
          yield each
        }
      },
    })
    const com = context()
    const proxy = com.connect<{ wait(): Promise<void>; numbers(): AsyncGenerator<number> }>(
      daemon.address,
      'com.foo.gate',
    )
    await ping(proxy)
    for (let each = 0; each < 5; each++) oneway(proxy).wait()
    const stream = await proxy.numbers()
    const seen = [(await stream.next()).value]
    const closing = daemon.close()
    await assert.rejects(async () => call(proxy, { retries: 0 }).numbers(), Moved)
    gate.resolve()
    for await (const each of stream) seen.push(each)
    await closing
    assert.deepEqual(seen, [0, 1, 2, 3, 4, 5, 6, 7, 8, 9])
    assert.equal(finished, 5)
  })

  it('a running call finishes if grace, timeout and connectTimeout are all Infinity', async () => {
    const forEver = Number.POSITIVE_INFINITY
    const daemon = await start({ grace: forEver })
    const gate = Promise.withResolvers<void>()
    const target = { wait: () => gate.promise.then(() => 'finished') }
    daemon.provide('com.foo.gate', target)
    const com = context({ connectTimeout: forEver, timeout: forEver })
    const proxy = com.connect<{ wait(): Promise<string> }>(daemon.address, 'com.foo.gate')
    const running = proxy.wait()
    await ping(proxy)
    const closing = daemon.close()
    const address = `ipc://${folder()}/later`
    const early = com.connect<{ wait(): Promise<string> }>(address, 'com.foo.gate').wait()
    // Once this timeout has expired, any shorter timer would have fired too
    const hasty = context({ connectTimeout: 50 }).connect<{ wait(): Promise<string> }>(
      address,
      'com.foo.gate',
    )
    await assert.rejects(async () => call(hasty, { retries: 0 }).wait(), ServiceNotAvailable)
    const later = await start({ address })
    later.provide('com.foo.gate', target)
    gate.resolve()
    assert.deepEqual(await Promise.all([running, early]), ['finished', 'finished'])
    await closing
  })

  it('the signal current().ending is aborted, which lets endless calls and streams return', async () => {
    const daemon = await start({ grace: 1_000_000 })
    let late = (): AbortSignal => assert.fail()
    daemon.provide('com.foo.news', {
      async *listen() {
        const context = current()
        late = () => context.ending
        yield 'first'
        if (!context.ending.aborted) await once(context.ending, 'abort')
        yield context.signal.aborted ? 'cancelled' : 'last'
      },
      wait: async () => {
        await once(current().ending, 'abort')
        return 'over'
      },
    })
    interface News {
      listen(): AsyncGenerator<string>
      wait(): string
    }
    const [com, other] = [context(), context()]
    const news = com.connect<News>(daemon.address, 'com.foo.news')
    const left = other.connect<News>(daemon.address, 'com.foo.news').listen()
    for await (const _ of left) break
    const cancelled = late()
    if (!cancelled.aborted) await once(cancelled, 'abort')
    const old = com.connect<News>(daemon.address, 'com.foo.news', { version: '1.0' })
    const waiting = [call(news, { timeout: 60_000 }).wait(), call(old, { timeout: 60_000 }).wait()]
    await until(() => daemon.statistics.running === 2)
    const stream = await news.listen()
    assert.equal((await stream.next()).value, 'first')
    const rest = [stream.next(), stream.next()]
    await daemon.close()
    assert.deepEqual(await Promise.all(waiting), ['over', 'over'])
    assert.deepEqual(await Promise.all(rest), [
      { value: 'last', done: false },
      { value: undefined, done: true },
    ])
  })

  it("batches fail over to another daemon; after the client's context closes, they reject at once", async () => {
    const names = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*', grace: 100 }))
    const gate = Promise.withResolvers<void>()
    const daemons: Daemon[] = []
    for (const service of ['/one', '/two']) {
      const daemon = await start({ nameserver: names.address, service, grace: 60_000 })
      daemon.provide('com.foo.who', { who: () => service, wait: () => gate.promise })
      await daemon.registered
      daemons.push(daemon)
    }
    const [one] = daemons as [Daemon]
    const com = context({ nameserver: names.address })
    const direct = com.connect<{ wait(): Promise<void> }>(one.address, 'com.foo.who')
    const running = direct.wait()
    await ping(direct)
    const who = await com.locate<{ who(): string }>('com.foo.who', { balance: 'roundRobin' })
    const ask = (timeout?: number): Promise<[string]> =>
      batch(call(who, { timeout }), (each) => [each.who()] as const)
    assert.deepEqual(new Set([...(await ask()), ...(await ask())]), new Set(['/one', '/two']))
    const closing = one.close()
    assert.deepEqual([...(await ask()), ...(await ask())], ['/two', '/two'])
    gate.resolve()
    await running
    await closing
    await com.close()
    await assert.rejects(ask(Number.POSITIVE_INFINITY), ServiceNotAvailable)
    await assert.rejects(ping(who, { timeout: Number.POSITIVE_INFINITY }), ServiceNotAvailable)
  })

  it('unfinished calls fail with ConnectionLost after the grace period', async () => {
    const daemon = await start({ grace: 50 })
    daemon.provide('com.foo.gate', { wait: () => new Promise<void>(() => undefined) })
    const proxy = context().connect<{ wait(): Promise<void> }>(daemon.address, 'com.foo.gate')
    const running = proxy.wait()
    await ping(proxy)
    await daemon.close()
    await assert.rejects(async () => running, ConnectionLost)
  })
})
