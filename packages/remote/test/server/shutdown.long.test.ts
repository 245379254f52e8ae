import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { Forwarder, mapChunks } from '../../../../test/helpers/forwarder.ts'
import { oneway, ping } from '../../src/index.ts'
import { blockEventLoop } from '../helpers/block.ts'
import { deferred, useFixtures } from '../helpers/fixtures.ts'

describe('a draining daemon on a slow connection', () => {
  const { also, context, daemon } = useFixtures()

  it('waits for a one-way call that takes more than a second to arrive', async () => {
    const service = await daemon({ grace: 60_000 })
    const stored: number[] = []
    const store = ({ length }: Uint8Array): void => void stored.push(length)
    service.provide('test.shop', { store })
    const began = deferred()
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
    const unblocked = deferred()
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
