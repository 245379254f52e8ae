import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { Transform } from 'node:stream'
import { oneway, ping } from '../../src/index.ts'
import { portOf } from '../helpers/cable.ts'
import { deferred, opened } from '../helpers/opened.ts'

describe('a daemon that drains over a slow line', () => {
  const { also, context, daemon } = opened()

  it('waits for a one-way call whose parts arrive for more than a second', async () => {
    const service = await daemon({ grace: 60_000 })
    const stored: number[] = []
    const store = ({ length }: Uint8Array): void => void stored.push(length)
    service.provide('test.shop', { store })
    const began = deferred()
    let slowUntil = 0
    // Until then, 4 kB pass every 10 ms
    const throttle = (): Transform =>
      new Transform({
        transform(chunk: Buffer, _, done) {
          if (chunk.length > 1000) began.resolve()
          setTimeout(() => done(null, chunk), performance.now() < slowUntil ? chunk.length / 400 : 0)
        },
      })
    const line = also(
      createServer((near) => {
        const far = connect(portOf(service.address), '127.0.0.1')
        for (const each of [near, far]) each.on('error', () => undefined)
        near.pipe(throttle()).pipe(far).pipe(near)
      }),
    )
    await once(line.listen(0, '127.0.0.1'), 'listening')
    const shop = context().connect<{ store: typeof store }>(
      `tcp://127.0.0.1:${(line.address() as AddressInfo).port}`,
      'test.shop',
    )
    await ping(shop)
    slowUntil = performance.now() + 1200
    oneway(shop).store(new Uint8Array(2_000_000))
    await began.promise
    await service.close()
    assert.deepEqual(stored, [2_000_000])
  })
})
