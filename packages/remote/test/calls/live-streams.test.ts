import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { Readable } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { collectUntil } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { countProgress, itWithStoppedClock as it, MIB } from '../helpers/flowing.ts'
import { useServe } from '../helpers/serve.ts'

type Stream = AsyncIterable<unknown>

describe('a live stream that a method returns', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  /** Keeps unread results from being garbage-collected, which would end their reservations. */
  const results: unknown[] = []
  afterEach(() => void results.splice(0))

  async function serveFeed() {
    const stream = new Readable({ objectMode: true, read: () => undefined })
    const counts = { sent: 0, seen: 0 }
    const start = (): Stream => stream.on('data', () => counts.seen++)
    const { proxy } = await serve({
      start,
      resume: (): Stream => stream.resume(),
      watch: (): Stream => stream,
    })
    const send = (count: number): Promise<void> => {
      for (let index = 0; index < count; index++) stream.push({ number: counts.sent++ })
      return setImmediate()
    }
    /** Resolves to a reader's first item, and sends one item once the reader's request has arrived. */
    const readFirst = async (items: AsyncIterator<unknown>): Promise<unknown> => {
      stream.on('newListener', (event) => event === 'readable' && queueMicrotask(() => void send(1)))
      return (await items.next()).value
    }
    return { stream, counts, proxy, start, send, readFirst }
  }

  it('keeps flowing if it is a socket in use', async () => {
    const server = fixtures.also(createServer((peer) => peer.pipe(peer)))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1')
    const progress = countProgress(socket)
    socket.write('x')
    await once(socket, 'data')
    results.push(await (await serve({ tune: (): Stream => socket.setNoDelay() })).proxy.tune())
    socket.on('pause', () => socket.destroy(new Error('The socket was paused')))
    await once(socket.end(Buffer.alloc(3 * MIB)), 'close')
    assert.equal(progress.bytes, 3 * MIB + 1)
  })

  for (const state of ['is running', 'has no reader'])
    it(`keeps flowing as the result of resume() if it ${state}`, async () => {
      const { stream, proxy, start, send } = await serveFeed()
      if (state === 'is running') start()
      await send(1)
      results.push(await proxy.resume())
      await send(5000)
      assert.equal(stream.readableLength, 0)
    })

  it('keeps flowing if it becomes busy 2 s after its first item', async (advance) => {
    const { proxy, send, counts } = await serveFeed()
    results.push(await proxy.start())
    await send(1)
    advance(2000)
    await send(5000)
    assert.equal(counts.seen, 5001)
  })

  for (const calls of [['pause'], ['resume', 'pause'], ['pause', 'resume']] as const)
    it(`obeys the last of the program's calls after it has waited for a reader: ${calls}`, async (advance) => {
      const { stream, proxy, send, counts } = await serveFeed()
      results.push(await proxy.start())
      await send(1)
      advance(1999)
      void send(5000)
      advance(1)
      for (const each of calls) stream[each]()
      await until(() => !Object.hasOwn(stream, 'pause'))
      await send(1)
      assert.equal(counts.seen, calls.at(-1) === 'pause' ? 1025 : 5002)
    })

  it('gives a later caller only new items', async () => {
    const { proxy, send, readFirst } = await serveFeed()
    results.push(await proxy.start())
    await send(48)
    assert.deepEqual(await readFirst(await proxy.watch()), { number: 48 })
  })

  it('does not fail if it was running, and is read 3 s late', async (advance) => {
    const { proxy, start, send, readFirst } = await serveFeed()
    start()
    await send(1)
    const items = await proxy.watch()
    await send(1)
    advance(3000)
    await send(1)
    assert.deepEqual(await readFirst(items), { number: 3 })
  })

  it('keeps no items in memory after 2 s', async (advance) => {
    const { stream, proxy, send } = await serveFeed()
    results.push(await proxy.start())
    const items: WeakRef<object>[] = []
    stream.on('data', (item: object) => items.push(new WeakRef(item)))
    await send(10)
    advance(2000)
    await send(10)
    await collectUntil(() => items.every((each) => each.deref() === undefined))
    assert.equal(items.length, 20)
  })
})
