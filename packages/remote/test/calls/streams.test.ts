import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createReadStream, type ReadStream, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshFolder } from '../../../../test/helpers/folder.ts'
import { until } from '../../../../test/helpers/until.ts'
import { call, ping, RemoteError } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'

describe('a stream of jobs', () => {
  const { daemon: start, context } = useFixtures()

  it("produces items on demand, and prefetches no more than the 'ahead' option allows", async () => {
    const daemon = await start()
    let made = 0
    async function* jobs(): AsyncGenerator<number> {
      while (made < 50) yield ++made
    }
    daemon.provide('com.foo.queue', { jobs })
    const queue = context().connect<{ jobs(): AsyncGenerator<number> }>(daemon.address, 'com.foo.queue')
    const [one, other] = [await call(queue, { ahead: 0 }).jobs(), await call(queue, { ahead: 0 }).jobs()]
    for (const [reader, expected] of [
      [one, 1],
      [other, 2],
      [one, 3],
    ] as const) {
      assert.equal((await reader.next()).value, expected)
      // After this round trip, any prefetched items would have been produced
      await ping(queue)
      assert.equal(made, expected)
    }
    const both = await Promise.all([other.next(), other.next()])
    assert.deepEqual([both.map((each) => each.value), made], [[4, 5], 5])
    const third = await call(queue, { ahead: 3 }).jobs()
    assert.equal((await third.next()).value, 6)
    await ping(queue)
    assert.equal(made, 8)
    const rest: number[] = []
    for await (const each of third) rest.push(each)
    assert.deepEqual([rest[0], rest.at(-1), rest.length], [7, 50, 44])
    assert.deepEqual(await one.next(), { value: undefined, done: true })
    await assert.rejects(async () => call(queue, { ahead: -1 }).jobs(), RangeError)
  })
})

describe('a returned file stream', () => {
  const { daemon: start, context } = useFixtures()
  const folder = freshFolder()

  it("makes the client's read reject if the file is missing, and is closed if the client never reads", async () => {
    const path = join(folder(), 'file')
    writeFileSync(path, 'x'.repeat(200_000))
    const daemon = await start()
    const made: ReadStream[] = []
    daemon.provide('com.foo.files', {
      read: async (from: string) => {
        const stream = createReadStream(from)
        made.push(stream)
        // Let the stream open or fail before the client can read it
        await once(stream, 'open').catch(() => undefined)
        return stream
      },
    })
    interface Files {
      read(path: string): AsyncIterable<Uint8Array>
    }
    const files = context().connect<Files>(daemon.address, 'com.foo.files')
    let size = 0
    for await (const each of files.read(path)) size += each.length
    assert.equal(size, 200_000)
    await assert.rejects(async () => {
      for await (const _ of files.read(join(folder(), 'other'))) assert.fail()
    }, /ENOENT/)
    for await (const _ of files.read(path)) break
    const unread = await files.read(path)
    await (unread as AsyncIterableIterator<Uint8Array>).return?.()
    await until(() => made.length === 4 && made.every((each) => each.closed))
  })
})

describe('reading a stream', () => {
  const { daemon: start, context } = useFixtures()

  it('rejects if the generator throws, an item cannot be serialised, or the daemon closes', async () => {
    const daemon = await start({ grace: 10 })
    daemon.provide('com.foo.streams', {
      *thrown() {
        yield 1
        throw Object.assign(new RangeError('no more'), { data: Symbol('cannot travel') })
      },
      *strange() {
        yield 1
        yield Symbol('cannot travel')
      },
      *forever() {
        for (;;) yield 1
      },
    })
    interface Streams {
      thrown(): Generator<number>
      strange(): Generator<number>
      forever(): Generator<number>
    }
    const streams = context().connect<Streams>(daemon.address, 'com.foo.streams')
    const read = async (stream: AsyncIterable<number>): Promise<void> => {
      for await (const each of stream) assert.equal(each, 1)
    }
    await assert.rejects(read(streams.thrown()), {
      type: 'RangeError',
      message: 'no more',
      data: 'Symbol(cannot travel)',
    })
    await assert.rejects(read(streams.strange()), (error: Error) =>
      /^RemoteError: A symbol cannot be sent\n +at async read /.test(error.stack ?? ''),
    )
    const stream = await streams.forever()
    assert.equal((await stream.next()).value, 1)
    await daemon.close()
    await assert.rejects(read(stream), RemoteError)
  })
})
