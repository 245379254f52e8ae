import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import { oneway, release } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { TRANSPORTS } from '../helpers/transports.ts'

type Listener = (page: Buffer) => unknown

const PAGE_COUNT = 30

for (const { name, options } of TRANSPORTS)
  describe(`the callbacks of a client, over ${name}`, () => {
    const { context, daemon: start } = useFixtures()

    async function serve<Service extends object>(service: Service, maxUnread: number) {
      const daemon = await start({ ...options, maxUnread })
      daemon.provide('com.foo.archive', service)
      return context(options).connect<Service>(daemon.address, 'com.foo.archive')
    }
    const burst = (listener: Listener): unknown[] =>
      Array.from({ length: PAGE_COUNT }, () => listener(Buffer.alloc(10_000)))

    it('get the calls that wait, even if the service has released them', async () => {
      const results = Promise.withResolvers<unknown[]>()
      function replay(listener: Listener): void {
        results.resolve(burst(listener))
        release(listener)
      }
      await (await serve({ replay }, 200_000)).replay(() => 'heard')
      assert.deepEqual(await Promise.all(await results.promise), Array(PAGE_COUNT).fill('heard'))
    })

    it("fail their caller's call once if too many wait, but not if they are awaited or have room", async () => {
      let runCount = 0
      const archive = {
        replay(listener: Listener): void {
          runCount++
          burst(listener)
        },
        async replayInTurn(listener: Listener): Promise<void> {
          for (let page = 0; page < PAGE_COUNT; page++) await listener(Buffer.alloc(10_000))
        },
      }
      const tight = await serve(archive, 50_000)
      const refusal = { name: 'Busy', message: /Await its callbacks, or raise maxUnread$/ }
      await assert.rejects(
        tight.replay(() => undefined),
        refusal,
      )
      assert.equal(runCount, 1)
      await tight.replayInTurn(() => undefined)
      await (await serve(archive, 200_000)).replay(() => undefined)
    })

    it('can be removed as oneway(listener)', async () => {
      const bus = new EventEmitter()
      const on = (listener: Listener): number => bus.on('page', oneway(listener)).listenerCount('page')
      const off = (listener: Listener): number => bus.off('page', oneway(listener)).listenerCount('page')
      const archive = await serve({ on, off }, -1)
      const listener = (): void => undefined
      assert.deepEqual([await archive.on(listener), await archive.off(listener)], [1, 0])
    })
  })
