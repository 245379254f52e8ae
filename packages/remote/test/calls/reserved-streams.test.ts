import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { PassThrough, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { collectUntil } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import { Busy, call, current, Nameserver, oneway } from '../../src/index.ts'
import { reusePeriod } from '../../src/session/streams/reuse-period.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { useServe } from '../helpers/serve.ts'

type Stream = AsyncIterable<Uint8Array>

interface Source {
  stream: Stream
  /** Makes Node try to discard the stream's data. */
  abandon: () => Promise<unknown>
  /** Reads the stream as its usual consumer does. */
  read: () => Promise<string>
}

const CONTENT = 'all is well'
const store = (stream: Stream): Promise<string> => text(stream)

/** Starts a child that copies its input to its output, and so exits when the test ends that input. */
const startChild = () =>
  process.platform === 'win32'
    ? spawn(process.execPath, ['-e', 'process.stdin.pipe(process.stdout)'])
    : spawn('cat')

describe('a stream that Node would discard', () => {
  const fixtures = useFixtures()
  const serve = useServe(fixtures)
  const { durationMs } = reusePeriod
  before(() => void Object.assign(reusePeriod, { durationMs: 60_000 }))
  after(() => void Object.assign(reusePeriod, { durationMs }))

  const SOURCES: Record<string, () => Promise<Source>> = {
    async 'the body of a fetch'() {
      const server = createServer((_, response) => response.setHeader('connection', 'close').end(CONTENT))
      await once(fixtures.also(server).listen(0, '127.0.0.1'), 'listening')
      const responses = [await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)]
      const stream = responses[0]?.body as ReadableStream<Uint8Array>
      let isCollected = false
      const registry = new FinalizationRegistry(() => {
        isCollected = true
      })
      const abandon = async (): Promise<void> => {
        registry.register(responses.pop() as object, null)
        await collectUntil(() => isCollected)
        await setImmediate()
      }
      return { stream, abandon, read: () => new Response(stream).text() }
    },
    async "a child's output"() {
      const child = startChild()
      const abandon = (): Promise<unknown> => {
        child.stdin.end(CONTENT)
        return once(child, 'exit').then(() => setImmediate())
      }
      return { stream: child.stdout, abandon, read: () => text(child.stdout.pipe(new PassThrough())) }
    },
  }

  const CASES: Record<string, (source: Source) => Promise<unknown>> = {
    async 'as a result that is read late'({ stream, abandon }) {
      const received = await (await serve({ get: () => stream })).proxy.get()
      await abandon()
      return store(received)
    },
    async "as a result that waits for a daemon's hook"({ stream, abandon }) {
      const { proxy, daemon } = await serve({ get: () => stream })
      daemon.use((_, next) => Promise.resolve(next()).finally(abandon))
      return store(await proxy.get())
    },
    async "as a result that a daemon's hook reads"({ stream, abandon, read }) {
      const { proxy, daemon } = await serve({ get: () => stream })
      daemon.use((_, next) => Promise.resolve(next()).then(abandon).then(read))
      return proxy.get()
    },
    async 'as an upload that is read late'({ stream, abandon }) {
      const { proxy } = await serve({ put: (upload: Stream) => abandon().then(() => store(upload)) })
      return proxy.put(stream)
    },
    async "as an upload that waits for a context's hook"({ stream, abandon }) {
      const { proxy, com } = await serve({ store })
      com.use((_, next) => abandon().then(next))
      return proxy.store(stream)
    },
    async 'as an upload that waits for a nameserver'({ stream, abandon }) {
      const { address: nameserver } = fixtures.also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
      const [daemon, com] = [await fixtures.daemon({ nameserver }), fixtures.context({ nameserver })]
      daemon.provide('com.foo.it', { store })
      await daemon.registered
      const gate = Promise.withResolvers<unknown>()
      com.use((_, next) => gate.promise.then(next))
      const result = com.proxy<{ store: typeof store }>('name:com.foo.it').store(stream)
      gate.resolve(abandon())
      return result
    },
    async 'as an upload that waits for a retry'({ stream, abandon }) {
      const { proxy, com, daemon } = await serve({ store })
      let count = 0
      daemon.use((_, next) => (count++ === 0 ? Promise.reject(new Busy('Not yet')) : next()))
      com.use((_, next) => next().catch(() => abandon().then(next)))
      return call(proxy, { retries: 0 }).store(stream)
    },
    async 'as the upload of a failed call that is sent again'({ stream, abandon }) {
      const { proxy } = await serve({ store, refuse: (_: Stream): void => assert.fail('No room') })
      await assert.rejects(proxy.refuse(stream), /No room/)
      await abandon()
      return proxy.store(stream)
    },
    async 'as the upload of a failed call that the program reads'({ stream, abandon, read }) {
      const { proxy } = await serve({
        refuse: (_: Stream) => abandon().then((): void => assert.fail('No room')),
      })
      await assert.rejects(proxy.refuse(stream), /No room/)
      return read()
    },
  }

  for (const [kind, create] of Object.entries(SOURCES))
    for (const [title, transfer] of Object.entries(CASES))
      it(`is complete if it is ${kind}, ${title}`, async () => {
        assert.equal(await transfer(await create()), CONTENT)
      })

  for (const role of ['result', 'upload', 'one-way upload'])
    it(`does not delay a child's close event as an unread ${role}`, async () => {
      const [child, received] = [startChild(), Promise.withResolvers<Stream>()]
      const { proxy } = await serve({ get: (): Stream => child.stdout, put: received.resolve })
      if (role === 'result') received.resolve(await proxy.get())
      else if (role === 'upload') await proxy.put(child.stdout)
      else oneway(proxy).put(child.stdout)
      child.stdin.end(CONTENT)
      await once(child, 'close')
      assert.equal(await store(await received.promise), CONTENT)
    })

  for (const state of ['is running', 'has failed', 'was answered by a hook'])
    it(`does not delay a child's close event as the upload of a call that ${state}`, async () => {
      const child = startChild()
      const finish = async (): Promise<void> => {
        child.stdin.end(CONTENT)
        await once(child, 'close')
      }
      const { proxy, com } = await serve({
        put: (upload: Stream) =>
          state === 'has failed' ? assert.fail() : finish().then(() => store(upload)),
      })
      if (state === 'was answered by a hook') com.use(async () => Readable.from(['cached']))
      const stored = await proxy.put(child.stdout).catch(() => undefined)
      if (state === 'is running') assert.equal(stored, CONTENT)
      else assert.equal(await finish().then(() => store(child.stdout)), CONTENT)
      assert.equal(Reflect.get(child.stdout, 'bytesRead'), CONTENT.length)
    })

  it('is garbage-collected if a hook has dropped it, and its child has exited', async () => {
    const { proxy, com } = await serve({ store })
    com.use(async () => Readable.from(['cached']))
    const upload = async (): Promise<WeakRef<object>> => {
      const child = startChild()
      await proxy.store(child.stdout)
      child.stdin.end(CONTENT)
      await once(child, 'close')
      return new WeakRef(child.stdout)
    }
    const output = await upload()
    await collectUntil(() => output.deref() === undefined)
  })

  it('closes if the program discards it after its child has closed', async () => {
    const child = startChild()
    await assert.rejects((await serve({ put: (_: Stream): void => assert.fail() })).proxy.put(child.stdout))
    child.stdin.end(CONTENT)
    await once(child, 'close').then(() => setImmediate())
    await once(child.stdout.resume(), 'close')
  })

  it("delays a child's close event until other processes have stopped writing its upload", async function () {
    if (process.platform === 'win32') this.skip()
    const child = spawn('sh', ['-c', 'read line; head -c 500000 /dev/zero &'])
    const { proxy } = await serve({
      async put(upload: Stream) {
        child.stdin.end()
        await once(child, 'close')
        return [child.stdout.readableLength, (await store(upload)).length]
      },
    })
    assert.deepEqual(await proxy.put(child.stdout), [500_000, 500_000])
  })

  it('buffers a limited amount of output, and then delivers all of it in order', async function () {
    if (process.platform === 'win32') this.skip()
    const child = spawn('sh', ['-c', 'read line; seq 500000 &'])
    const content = Array.from({ length: 500_000 }, (_, index) => `${index + 1}\n`).join('')
    const received = await (await serve({ get: (): Stream => child.stdout })).proxy.get()
    child.stdin.end()
    await once(child.stdout, 'pause')
    assert((await store(received)) === content)
  })

  it("is discarded by the program's own resume(), so that the child can finish", async () => {
    const child = startChild()
    const received = await (await serve({ get: (): Stream => child.stdout })).proxy.get()
    child.stdout.resume()
    child.stdin.end(Buffer.alloc(5_000_000))
    assert.deepEqual([await once(child, 'close'), await store(received)], [[0, null], ''])
  })

  it("flows to the program's own data listener while it is on offer", async () => {
    const child = startChild()
    await (await serve({ get: (): Stream => child.stdout })).proxy.get()
    child.stdin.write(CONTENT)
    assert.equal(String(await once(child.stdout, 'data')), CONTENT)
    child.stdin.end()
    await once(child, 'close')
  })

  it('is locked while it is on offer, if it is a web stream', async () => {
    const stream = new Blob([CONTENT]).stream()
    const received = await (await serve({ get: (): Stream => stream })).proxy.get()
    assert.deepEqual([stream.locked, await store(received)], [true, CONTENT])
  })
})

describe('the late result of Readable.fromWeb', () => {
  const serve = useServe()

  it('is closed', async () => {
    const [stop, reasons] = [new AbortController(), [] as unknown[]]
    const { proxy } = await serve({
      async get(): Promise<Stream> {
        stop.abort()
        await once(current().signal, 'abort')
        return Readable.fromWeb(new ReadableStream({ cancel: (reason) => void reasons.push(reason) }))
      },
    })
    await assert.rejects(call(proxy, { signal: stop.signal }).get(), { name: 'Cancelled' })
    await until(() => reasons.length === 1)
  })
})
