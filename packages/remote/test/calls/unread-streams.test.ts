import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import { PassThrough, pipeline, Readable } from 'node:stream'
import { collectUntil } from '../../../../test/helpers/gc.ts'
import { until } from '../../../../test/helpers/until.ts'
import { batch, call, current, oneway, ping } from '../../src/index.ts'
import { useShortReusePeriod } from '../helpers/reuse-period.ts'
import { collect, useServe } from '../helpers/serve.ts'

type Stream = AsyncIterable<unknown>

/** The only item of each test stream. It is the first word of this file, which the file streams read. */
const ITEM = 'import'
const openFile = (): Readable =>
  createReadStream(import.meta.filename, { encoding: 'utf8', end: ITEM.length - 1 })

const WITHOUT_RESOURCES: Record<string, () => Stream> = {
  async *'a generator'() {
    yield ITEM
  },
  'a Readable': () => Readable.from([ITEM]),
  'a Readable with the option destroy': () =>
    new PassThrough({ objectMode: true, destroy: (error, done) => done(error) }).end(ITEM),
  'a PassThrough': () => new PassThrough({ objectMode: true }).end(ITEM),
}
const WITH_RESOURCES: Record<string, (file: Readable) => Stream> = {
  'a file': (file) => file,
  'a web stream': (file) =>
    new ReadableStream(
      {
        async pull(controller) {
          for await (const each of file) controller.enqueue(each)
          controller.close()
        },
        cancel: () => void file.destroy(),
      },
      { highWaterMark: 0 },
    ),
}

const uploads = {
  collect,
  download: (): Stream => Readable.from([ITEM]),
  refuse(_: Stream): void {
    throw new Error('No room')
  },
}

describe('a stream from which no item was requested', () => {
  const serve = useServe()
  useShortReusePeriod()

  describe('in the arguments of a failed call', () => {
    const ALL = { ...WITHOUT_RESOURCES, ...WITH_RESOURCES }
    for (const [name, create] of Object.entries(ALL))
      it(`can be sent again or read, if it is ${name}`, async () => {
        const { proxy } = await serve(uploads)
        const inBatch = (stream: Stream) => batch(proxy, (each) => [each.refuse(stream)])
        for (const refuse of [proxy.refuse, inBatch])
          for (const read of [proxy.collect, collect]) {
            const file = openFile()
            const stream = create(file)
            await assert.rejects(refuse(stream), /No room/)
            assert.deepEqual(await read(stream), [ITEM])
            file.destroy()
          }
      })

    it('can be sent again or read, if it is the result of another call', async () => {
      const { proxy } = await serve(uploads)
      for (const read of [proxy.collect, collect])
        for (const isAwaited of [true, false]) {
          const reply = proxy.download()
          const stream = isAwaited ? await reply : reply
          await assert.rejects(proxy.refuse(stream), /No room/)
          assert.deepEqual(await read(stream), [ITEM])
        }
    })

    it('is closed after the period for reuse only if it has resources', async () => {
      const { proxy } = await serve(uploads)
      const kept = Object.values(WITHOUT_RESOURCES).map((create) => create())
      for (const each of kept) await assert.rejects(proxy.refuse(each))
      for (const wrap of Object.values(WITH_RESOURCES)) {
        const file = openFile()
        const stream = wrap(file)
        await assert.rejects(proxy.refuse(stream))
        await until(() => file.destroyed)
        await assert.rejects(proxy.collect(stream), { name: 'TypeError', message: /has read or closed it/ })
      }
      for (const each of kept) assert.deepEqual(await proxy.collect(each), [ITEM])
    })

    it('ends the pipeline that feeds it', async () => {
      const { proxy } = await serve(uploads)
      const source = new PassThrough()
      await assert.rejects(proxy.refuse(pipeline(source, new PassThrough(), () => undefined)))
      await until(() => source.destroyed)
    })
  })

  /** The ways in which the stream that a method returns is never sent. */
  const UNSENT: Record<string, (stream: Stream) => Promise<unknown>> = {
    async 'a one-way call'(stream) {
      const { proxy } = await serve({ get: () => stream })
      oneway(proxy).get()
      return ping(proxy)
    },
    async 'a cancelled call'(stream) {
      const [stop, returned] = [new AbortController(), Promise.withResolvers<void>()]
      const { proxy } = await serve({
        async get() {
          stop.abort()
          await once(current().signal, 'abort')
          returned.resolve()
          return stream
        },
      })
      await assert.rejects(call(proxy, { signal: stop.signal }).get(), { name: 'Cancelled' })
      await returned.promise
      return ping(proxy)
    },
  }
  async function ignoreAndClose(stream: Stream): Promise<void> {
    const { proxy, com } = await serve({ get: () => stream })
    await proxy.get()
    await com.close()
  }

  for (const [name, leaveUnsent] of Object.entries(UNSENT))
    it(`is closed only if it has resources, as the result of ${name}`, async () => {
      for (const create of Object.values(WITHOUT_RESOURCES)) {
        const stream = create()
        await leaveUnsent(stream)
        assert.deepEqual(await collect(stream), [ITEM])
      }
      for (const wrap of Object.values(WITH_RESOURCES)) {
        const file = openFile()
        await leaveUnsent(wrap(file))
        await until(() => file.destroyed)
      }
    })

  for (const [name, ignore] of Object.entries({ ...UNSENT, 'a call whose caller closes': ignoreAndClose }))
    it(`is drained if it is a child's output, and the result of ${name}`, async () => {
      const child = spawn(process.execPath, ['-e', 'process.stdout.write(Buffer.alloc(4e6))'])
      const exit = once(child, 'exit')
      await ignore(child.stdout)
      assert.deepEqual(await exit, [0, null])
    })

  for (const end of ['garbage collection', 'return()'])
    it(`cancels the upload of its call only if its caller acts (${end})`, async () => {
      const [rows, progress] = [new PassThrough({ objectMode: true }), new PassThrough()]
      const outcome = Promise.withResolvers<unknown>()
      const { proxy } = await serve({
        load(upload: Stream): Stream {
          const { signal } = current()
          outcome.resolve(
            collect(upload)
              .catch(({ name }: Error) => name)
              .then((result) => [result, signal.aborted]),
          )
          return progress
        },
      })
      await proxy.load(rows).then((stream) => void (end === 'return()' && stream.return?.()))
      await collectUntil(() => progress.destroyed)
      rows.end(ITEM)
      assert.deepEqual(await outcome.promise, end === 'return()' ? ['Cancelled', true] : [[ITEM], false])
    })
})
