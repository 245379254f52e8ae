import assert from 'node:assert/strict'
import { call, ping, type Remote, Timeout } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

const MAX_UNREAD = 10_000

interface Album {
  save(photo: unknown): unknown
  note(): void
}

for (const { name, options } of TRANSPORTS)
  describe(`declared one-way calls over ${name}`, () => {
    const { daemon: start, context } = useFixtures()

    /** Returns a proxy, and the functions that end its running calls. */
    async function serve(maxUnread = MAX_UNREAD): Promise<{ album: Remote<Album>; ends: (() => void)[] }> {
      const daemon = await start({ ...options, maxUnread, grace: 0 })
      const ends: (() => void)[] = []
      const save = (_: unknown): Promise<void> => new Promise((resolve) => ends.push(resolve))
      const methods = { save: { oneway: true }, note: { oneway: true } }
      daemon.provide('com.foo.album', { save, note: () => undefined }, { methods })
      return { album: context(options).connect<Album>(daemon.address, 'com.foo.album'), ends }
    }

    const photos = {
      bytes: Buffer.alloc(2 * MAX_UNREAD),
      JSON: 'x'.repeat(2 * MAX_UNREAD),
      'JSON in parts': 'x'.repeat(1_100_000),
    }
    for (const [kind, photo] of Object.entries(photos))
      it(`run, but are confirmed only when running calls hold less ${kind}`, async () => {
        const { album, ends } = await serve()
        await album.save(photo)
        const confirmed: number[] = []
        const calls = [1, 2].map((index) => album.save(photo).then(() => confirmed.push(index)))
        while (ends.length < 3) await ping(album)
        await ping(album)
        assert.deepEqual(confirmed, [])

        ends[0]?.()
        await calls[0]
        await ping(album)
        assert.deepEqual(confirmed, [1])
        ends[2]?.()
        await calls[1]
        await album.note()
      })

    it('run if their annotations contain bytes', async () => {
      const { album, ends } = await serve()
      await call(album, { annotations: { signature: Buffer.from('ada') } }).save(photos.bytes)
      await ping(album)
      assert.equal(ends.length, 1)
    })

    it('can time out, unless maxUnread is raised', async () => {
      const [tight, wide] = [await serve(), await serve(2 * MAX_UNREAD)]
      for (const { album } of [tight, wide]) await album.save(photos.bytes)
      await assert.rejects(async () => call(tight.album, { timeout: 20 }).save(photos.bytes), Timeout)
      await wide.album.save(photos.bytes)
    })

    it('take their whole upload while its reader is slow, so that the sender can close', async () => {
      const [daemon, com] = [await start(options), context(options)]
      const chunks = Array.from({ length: 250 }, () => Buffer.alloc(128 * 1024))
      const count = Promise.withResolvers<unknown>()
      let isSent = false
      async function* upload(): AsyncGenerator<Buffer> {
        yield* chunks
        isSent = true
      }
      async function save(items: AsyncIterable<Buffer>): Promise<void> {
        let readCount = 0
        for await (const _ of items) {
          readCount++
          if (!isSent) for (let trip = 0; trip < 4; trip++) await ping(album)
          else count.resolve(readCount)
        }
      }
      daemon.provide('com.foo.album', { save }, { methods: { save: { oneway: true } } })
      const album = com.connect<Album>(daemon.address, 'com.foo.album')
      await album.save(upload())
      // With the buffer of two-way calls, the sender is at most 137 chunks ahead
      assert.ok(Number(await count.promise) < 100)
    })
  })
