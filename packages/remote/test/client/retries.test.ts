import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { getEventListeners } from 'node:events'
import { Readable } from 'node:stream'
import { Forwarder } from '../../../../test/helpers/forwarder.ts'
import { until } from '../../../../test/helpers/until.ts'
import {
  Busy,
  batch,
  type Context,
  call,
  current,
  expose,
  Nameserver,
  oneway,
  ping,
} from '../../src/index.ts'
import { withStoppedClock } from '../helpers/clock.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { useShortReusePeriod } from '../helpers/reuse-period.ts'
import { useServe } from '../helpers/serve.ts'

const traceparent = '00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01'

const uploadTo = (name: string) => async (items: AsyncIterable<number> | Iterable<number>) => {
  const all: number[] = []
  for await (const each of items) all.push(each)
  return [name, all]
}

const serviceNamed = (name: string) => ({
  upload: uploadTo(name),
  open: () => expose({ upload: uploadTo(name) }),
  ask: async (callback: () => unknown) => [name, await callback()],
  caller() {
    const { caller, correlationId, trace, remaining, reply } = current()
    reply.annotations.by = name
    return { name, token: caller.token, correlationId, trace, remaining }
  },
})
type Service = ReturnType<typeof serviceNamed>

function* numbers(): Generator<number> {
  yield* [1, 2]
}

const STREAMS: Record<string, () => AsyncIterable<number> | Iterable<number>> = {
  'a generator': numbers,
  'a Readable': () => Readable.from(numbers()),
  'a web stream': () => Readable.toWeb(Readable.from(numbers())) as AsyncIterable<number>,
}

describe('call retries', () => {
  useShortReusePeriod()
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { also, context, daemon } = fixtures

  /** Creates a proxy that is connected to the old daemon, and that will reconnect to the new one. */
  async function start(com: Context = context({ patience: 60_000 })) {
    const [old, next] = [await daemon({ grace: 60_000 }), await daemon()]
    old.provide('test.retry', serviceNamed('old'))
    next.provide('test.retry', serviceNamed('new'))
    const forwarder = also(new Forwarder())
    forwarder.backends = [old.address]
    const proxy = com.connect<Service>(await forwarder.start(), 'test.retry')
    await ping(proxy)
    forwarder.backends = [next.address]
    /**
     * Resets the connection, as a crash does. Resolves to a function that lets the client reach the new
     * daemon.
     */
    const crash = async (): Promise<() => void> => {
      forwarder.backends = []
      forwarder.reset()
      await until(() => forwarder.connections > 1)
      return () => {
        forwarder.backends = [next.address]
      }
    }
    return { old, forwarder, proxy, crash }
  }

  for (const [what, make] of Object.entries(STREAMS))
    it(`a retried call sends all items of ${what} after a daemon refused the first attempt`, async () => {
      const { old, proxy } = await start()
      const result = proxy.upload(make())
      void old.close()
      assert.deepEqual(await result, ['new', [1, 2]])
    })

  for (const [what, make] of Object.entries(STREAMS))
    it(`a pipelined call sends all items of ${what} after the call that it depends on was refused`, async () => {
      const { old, proxy } = await start()
      const result = proxy.open().upload(make())
      void old.close()
      assert.deepEqual(await result, ['new', [1, 2]])
    })

  it('a stream argument stays open across Busy replies, and is closed after the last attempt', async () => {
    const [service, gate] = [await daemon({ maxInFlight: 1 }), Promise.withResolvers<void>()]
    service.provide('test.retry', { ...serviceNamed('one'), wait: () => gate.promise })
    const proxy = context().connect<Service & { wait(): void }>(service.address, 'test.retry')
    const waiting = proxy.wait()
    const [first, second] = [Readable.from(numbers()), numbers()]
    const patient = call(proxy, { retries: 1000 }).upload(second)
    await assert.rejects(async () => call(proxy, { retries: 2 }).upload(first), { name: 'Busy' })
    await until(() => first.destroyed)
    gate.resolve()
    await waiting
    assert.deepEqual(await patient, ['one', [1, 2]])
  })

  it('even an idempotent call is not retried once part of its stream argument has been read', async () => {
    const { forwarder, proxy } = await start()
    async function* yieldAcrossReset(): AsyncGenerator<number> {
      yield 1
      forwarder.reset()
      yield 2
    }
    await assert.rejects(async () => call(proxy, { idempotent: true }).upload(yieldAcrossReset()), {
      name: 'ConnectionLost',
    })
  })

  it('callback and stream arguments still work when a call is retried on the replacement of a crashed service', async () => {
    const { proxy, crash } = await start()
    const replace = await crash()
    const results = Promise.all([proxy.ask(() => 7), proxy.upload(numbers())])
    replace()
    assert.deepEqual(await results, [
      ['new', 7],
      ['new', [1, 2]],
    ])
  })

  it('the time spent waiting for a connection is deducted from the timeout', async () => {
    const { forwarder, proxy, crash } = await start()
    const replace = await crash()
    const result = call(proxy, { timeout: 60_000 }).caller()
    const [since, attempts] = [performance.now(), forwarder.connections]
    await until(() => forwarder.connections > attempts && performance.now() - since > 30)
    const waited = performance.now() - since
    replace()
    assert.ok((await result).remaining <= 60_001 - waited)
  })

  it('a retried nested call inherits the token, deadline and trace of the enclosing call', async () => {
    const com = context({ delegate: true })
    com.token = 'of the service'
    const { old, proxy } = await start(com)
    const front = await daemon()
    front.provide('test.front', {
      caller() {
        const result = proxy.caller()
        void old.close()
        return result
      },
    })
    const along = { token: 'of the user', correlationId: 'first', trace: { traceparent } }
    const outer = context().connect<Service>(front.address, 'test.front')
    const { remaining, ...seen } = await call(outer, { ...along, timeout: 30_000 }).caller()
    assert.deepEqual(seen, { name: 'new', ...along })
    assert.ok(remaining <= 30_000)
  })

  it("a retried call runs the `annotated` callback in the caller's async context", async () => {
    const { old, proxy } = await start()
    const storage = new AsyncLocalStorage<string>()
    const seen: unknown[] = []
    const annotating = call(proxy, { annotated: ({ by }) => void seen.push([by, storage.getStore()]) })
    await storage.run('first', () => annotating.caller())
    const second = storage.run('second', () => annotating.caller())
    void old.close()
    await second
    storage.disable()
    assert.deepEqual(seen, [
      ['old', 'first'],
      ['new', 'second'],
    ])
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

  it('a retry that times out names the whole timeout', () =>
    withStoppedClock(async (advance) => {
      let count = 0
      const gate = Promise.withResolvers<void>()
      const { proxy } = await serve({
        work() {
          advance(++count === 1 ? 60 : 40)
          if (count === 1) throw new Busy('Not yet', { retry: 1 })
          return gate.promise
        },
      })
      await assert.rejects(async () => call(proxy, { timeout: 100 }).work(), {
        message: 'There was no reply within 100 ms',
      })
      gate.resolve()
    }))
})

describe('a one-way call that waits for a connection', () => {
  const { also, context, daemon } = useFixtures()

  async function start() {
    const [service, noted] = [await daemon(), Promise.withResolvers<unknown>()]
    const notes = {
      items: async (items: AsyncIterable<number>) => noted.resolve(await uploadTo('notes')(items)),
      bytes: (bytes: Buffer) => noted.resolve(bytes),
    }
    service.provide('test.notes', { open: () => expose({ ...notes }) })
    const forwarder = also(new Forwarder())
    forwarder.backends = [service.address]
    const address = await forwarder.start()
    const object = await context({ patience: 60_000 })
      .connect<{ open(): typeof notes }>(address, 'test.notes')
      .open()
    forwarder.backends = []
    forwarder.reset()
    await until(() => forwarder.connections > 1)
    const reconnect = (): Promise<unknown> => {
      forwarder.backends = [service.address]
      return noted.promise
    }
    return { notes: oneway(object), reconnect }
  }

  it('delivers all items of a stream argument that can be read only once', async () => {
    const { notes, reconnect } = await start()
    notes.items(Readable.toWeb(Readable.from(numbers())) as AsyncIterable<number>)
    assert.deepEqual(await reconnect(), ['notes', [1, 2]])
  })

  it('sends the bytes that its Buffer held at the time of the call', async () => {
    const { notes, reconnect } = await start()
    const bytes = Buffer.alloc(4000, 1)
    notes.bytes(bytes)
    bytes.fill(9)
    assert.deepEqual(await reconnect(), Buffer.alloc(4000, 1))
  })

  it('throws at once for arguments that cannot be sent', async () => {
    const { notes, reconnect } = await start()
    assert.throws(() => notes.bytes(Symbol() as never), TypeError)
    notes.bytes(Buffer.alloc(1))
    await reconnect()
  })
})

describe('calls that wait for a lookup', () => {
  const { also, context, daemon } = useFixtures()

  async function start() {
    const { address: nameserver } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const notes: number[] = []
    const service = await daemon({ nameserver })
    service.provide('test.notes', { note: (value: number) => void notes.push(value) })
    await service.registered
    const com = context({ nameserver })
    return { com, notes, proxy: com.proxy<{ note(value: number): void }>('name:test.notes') }
  }

  it('keep their order relative to batches and one-way calls, both during and after the lookup', async () => {
    const { notes, proxy } = await start()
    for (const _ of ['waiting', 'connected']) {
      const first = proxy.note(1)
      oneway(proxy).note(2)
      await Promise.all([first, batch(proxy, (each) => [each.note(3)]), proxy.note(4)])
      assert.deepEqual(notes.splice(0), [1, 2, 3, 4])
    }
  })

  it('add only one abort listener to an AbortSignal shared by several calls and watch()', async () => {
    const { com, proxy } = await start()
    const { signal } = new AbortController()
    const calls = [1, 2, 3].map((each) => call(proxy, { signal }).note(each))
    await com.watch({}, { signal }).return?.()
    assert.equal(getEventListeners(signal, 'abort').length, 1)
    await Promise.all(calls)
  })

  it('can be cancelled while their retry waits for a lost nameserver', async () => {
    const names = await Nameserver.start({ address: 'tcp://127.0.0.1:*' })
    const service = await daemon({ nameserver: names.address })
    service.provide('test.notes', { note() {} })
    service.provide('test.other', { note() {} })
    await service.registered
    const com = context({ nameserver: names.address })
    const proxy = await com.locate<{ note(): void }>('test.notes')
    await names.close()
    void service.unprovide('test.notes')
    const [controller, outcomes] = [new AbortController(), [] as string[]]
    for (const signal of [controller.signal, new AbortController().signal])
      call(proxy, { signal })
        .note()
        .catch(({ name }: Error) => outcomes.push(name))
    // After a round trip, both calls have been refused
    const roundTrip = () => ping(com.connect(service.address, 'test.other'))
    await roundTrip()
    controller.abort()
    await roundTrip()
    assert.deepEqual(outcomes, ['Cancelled'])
  })
})
