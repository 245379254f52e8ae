import assert from 'node:assert/strict'
import { once } from 'node:events'
import { until } from '../../../../test/helpers/until.ts'
import {
  Cancelled,
  type Context,
  call,
  current,
  type Daemon,
  RemoteError,
  registerType,
  unregisterType,
} from '../../src/index.ts'
import { Encoder } from '../../src/protocol/encoder.ts'
import { Inflow } from '../../src/session/streams/inflow.ts'
import { Outflow } from '../../src/session/streams/outflow.ts'
import type { StreamPort } from '../../src/session/streams/stream-port.ts'
import { useFixtures } from '../helpers/fixtures.ts'

async function collect<T>(stream: AsyncIterable<T>, into: T[] = []): Promise<T[]> {
  for await (const each of stream) into.push(each)
  return into
}

describe('streams', () => {
  const { daemon: start, context } = useFixtures()
  let daemon: Daemon
  let com: Context

  beforeEach(async () => {
    daemon = await start()
    com = context()
  })

  function connect<Api extends object>(api: Api): ReturnType<typeof com.connect<Api>> {
    daemon.provide('com.foo.streams', api)
    return com.connect<Api>(daemon.address, 'com.foo.streams')
  }

  it('send a snapshot of each item, taken when it is yielded', async () => {
    const streams = connect({
      async *progress() {
        const progress = { done: 0 }
        while (progress.done < 5) {
          progress.done++
          yield progress
        }
      },
      *blocks() {
        const block = Buffer.alloc(2)
        for (let each = 1; each <= 5; each++) yield block.fill(each)
      },
    })
    const progress = await collect(streams.progress())
    assert.deepEqual(
      progress.map(({ done }) => done),
      [1, 2, 3, 4, 5],
    )
    const blocks = await collect(streams.blocks())
    assert.equal(Buffer.concat(blocks).toString('hex'), '01010202030304040505')
  })

  it("reject with the generator's error, including binary values in error.data", async () => {
    const data = { sum: Buffer.from('abcd') }
    const streams = connect({
      *read() {
        yield 1
        throw new RemoteError('the checksum is wrong', { code: 1001, data })
      },
    })
    await assert.rejects(collect(streams.read()), { message: 'the checksum is wrong', data })
  })

  it("end with the generator's return value, even if another service forwards the stream", async () => {
    const streams = connect({
      async *load() {
        yield 'half'
        return { rows: 2, sum: Buffer.from('abcd') }
      },
      none: (): AsyncIterable<unknown> => ({
        [Symbol.asyncIterator]: () => ({ next: async () => ({ value: 7, done: true }) }),
      }),
      async *odd() {
        yield 1
        return Symbol('stays')
      },
      tell: async (stream: AsyncIterable<unknown>) => (await ended(stream)).value as unknown,
    })
    const ended = async (stream: AsyncIterable<unknown>): Promise<IteratorResult<unknown>> => {
      const iterator = stream[Symbol.asyncIterator]()
      for (;;) {
        const next = await iterator.next()
        if (next.done) return next
      }
    }
    const relay = await start()
    relay.provide('com.foo.relay', streams)
    const passed = com.connect<typeof streams>(relay.address, 'com.foo.relay') as unknown as typeof streams
    for (const each of [streams, passed]) {
      const loaded = await each.load()
      const result = { value: { rows: 2, sum: Buffer.from('abcd') }, done: true }
      assert.deepEqual(await ended(loaded), result)
      assert.deepEqual(await loaded.next(), { value: undefined, done: true })
      assert.equal((await ended(each.none())).value, 7)
      assert.deepEqual(await collect<unknown>(each.odd() as never), [1])
    }
    const sent = async function* (): AsyncGenerator<number, string> {
      yield 1
      return 'from the client'
    }
    assert.equal(await streams.tell(sent()), 'from the client')
  })

  it('send the return value of a generator only if the reader asks for it', async () => {
    const ends: string[] = []
    const events = {
      correlationId: '',
      run: <Result>(body: () => Result) => body(),
      runCleanup: () => assert.fail(),
      onError: () => assert.fail(),
      onReaderLeft: () => undefined,
      onClose: () => undefined,
      takeAnnotations: () => undefined,
    }
    const port: StreamPort = {
      emit: () => assert.fail(),
      sendFrames: (frames) => void ends.push(String(frames[2])),
      createEncoder: () => new Encoder({ send: () => assert.fail(), receive: () => assert.fail() }),
      packFailure: () => assert.fail(),
    }
    for (const result of [undefined, true]) {
      const iterator = { next: () => ({ value: 42, done: true }) } as const
      new Outflow(1, iterator, port, events).next({ from: 0, credit: 1, result })
    }
    assert.deepEqual(ends, ['{"id":1,"seq":0}', '{"id":1,"seq":0,"result":42}'])
  })

  it('close a generator that yields a value that cannot be serialised', async () => {
    let ended = 0
    const streams = connect({
      *read() {
        try {
          yield 1
          yield Symbol('no')
        } finally {
          ended++
        }
      },
    })
    const seen: unknown[] = []
    await assert.rejects(collect<unknown>(streams.read(), seen), /A symbol cannot be sent/)
    assert.deepEqual(seen, [1])
    await until(() => ended === 1)
  })

  it('end on both sides when the signal of their call is aborted', async () => {
    const ended = Promise.withResolvers<void>()
    let begun = 0
    const streams = connect({
      async *listen() {
        begun++
        yield 1
        yield 2
        await once(current().signal, 'abort')
        ended.resolve()
      },
    })
    const controller = new AbortController()
    const limited = call(streams, { signal: controller.signal })
    const unread = await limited.listen()
    const seen: number[] = []
    const read = async (): Promise<void> => {
      for await (const each of limited.listen()) {
        seen.push(each)
        controller.abort()
      }
    }
    await assert.rejects(read(), Cancelled)
    assert.deepEqual(seen, [1])
    await ended.promise
    await assert.rejects(unread.next(), Cancelled)
    assert.equal(begun, 1)
  })

  describe('with an item that cannot be decoded', () => {
    class Point {}
    let ended: number

    beforeEach(() => {
      ended = 0
      const decode = (): never => {
        throw new RangeError('no such point')
      }
      registerType({ name: 'point', class: Point, encode: () => 1, decode })
    })
    afterEach(() => unregisterType('point'))

    async function* points(): AsyncGenerator<unknown> {
      try {
        for (let each = 0; each < 5000; each++) yield each === 700 ? new Point() : each
      } finally {
        ended++
      }
    }

    it("make the client's read reject after all earlier items have been delivered", async () => {
      const seen: unknown[] = []
      await assert.rejects(collect(connect({ points }).points(), seen), /no such point/)
      assert.equal(seen.length, 700)
      await until(() => ended === 1)
    })

    it("make the service's read reject, and close the client's generator", async () => {
      const streams = connect({
        count: async (items: AsyncIterable<unknown>) => (await collect(items)).length,
      })
      await assert.rejects(async () => streams.count(points()), /no such point/)
      await until(() => ended === 1)
    })
  })

  describe('with unexpected messages', () => {
    let sent: string[]
    let inflow: Inflow
    const decode = (json: unknown): unknown => json
    const port: StreamPort = {
      emit: (command) => void sent.push(command),
      sendFrames: () => assert.fail(),
      createEncoder: () => assert.fail(),
      packFailure: () => assert.fail(),
    }

    beforeEach(() => {
      sent = []
      inflow = new Inflow(1, port, { onStart: () => undefined, onEnd: () => undefined })
    })

    it('fail if items are missing', async () => {
      const first = inflow.next()
      inflow.receiveItems({ seq: 0 }, ['a'], decode)
      assert.equal((await first).value, 'a')
      assert.throws(() => inflow.receiveEnd({ seq: 3 }, decode), /missing/)
      assert.throws(() => inflow.receiveItems({ seq: 2 }, ['c'], decode), /missing/)
    })

    it('fail if the sender sends more items than were requested', () => {
      void inflow.next()
      const items = (length: number): unknown[] => Array.from({ length }, () => 0)
      inflow.receiveItems({ seq: 0 }, items(256), decode)
      assert.throws(() => inflow.receiveItems({ seq: 256 }, items(1024), decode), /than were requested/)
    })

    it('wait for missing items after a reconnection', async () => {
      const all = collect(inflow)
      inflow.receiveItems({ seq: 0 }, ['a'], decode)
      inflow.resume()
      // These messages were sent before the peer learnt which items are missing
      inflow.receiveItems({ seq: 2 }, ['c'], decode)
      inflow.receiveEnd({ seq: 3 }, decode)
      inflow.receiveItems({ seq: 0 }, ['a', 'b'], decode)
      inflow.receiveItems({ seq: 2 }, ['c'], decode)
      inflow.receiveEnd({ seq: 3 }, decode)
      assert.deepEqual(await all, ['a', 'b', 'c'])
      assert.equal(sent.at(-1), 'CANCEL')
    })
  })
})
