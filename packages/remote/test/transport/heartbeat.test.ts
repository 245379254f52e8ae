import assert from 'node:assert/strict'
import { Dealer } from 'czmq'
import { heartbeatOf, heartbeatOptions } from '../../src/transport/heartbeat.ts'
import { opened } from '../helpers/opened.ts'

describe('the heartbeat of a socket', () => {
  for (const [what, heartbeat, timeToLive] of [
    ['the interval and the timeout together', { interval: 1000, timeout: 3000 }, 4000],
    ['longer than an interval above the timeout', { interval: 4000, timeout: 2000 }, 6000],
    ['never too short to be sent', { interval: 10, timeout: 30 }, 100],
    ['without limit if it is too long to be sent', { interval: 1000, timeout: 3_600_000 }, 0],
    ['without limit if there is no timeout', { interval: 1000, timeout: 0 }, 0],
  ] as const) {
    it(`gives peers a time to live that is ${what}`, () => {
      using socket = new Dealer(heartbeatOptions(heartbeat))
      assert.equal(socket.heartbeatTimeToLive, timeToLive)
      assert.deepEqual(
        [socket.heartbeatInterval, socket.heartbeatTimeout],
        [heartbeat.interval, heartbeat.timeout],
      )
    })
  }
})

describe('the option heartbeat', () => {
  const { context, daemon } = opened()

  for (const [given, complete] of [
    [{ timeout: 8000 }, { interval: 1000, timeout: 8000 }],
    [{ interval: 250.5 }, { interval: 251, timeout: 3000 }],
    [{ timeout: Number.POSITIVE_INFINITY }, { interval: 1000, timeout: 0 }],
    [{ interval: Number.POSITIVE_INFINITY }, { interval: 0, timeout: 3000 }],
  ] as const)
    it(`is completed by the defaults: ${Object.entries(given)}`, async () => {
      assert.deepEqual(heartbeatOf(given), complete)
      const service = await daemon({ heartbeat: given })
      service.provide('test.one', { get: () => 1 })
      const proxy = context({ heartbeat: given }).connect<{ get(): number }>(service.address, 'test.one')
      assert.equal(await proxy.get(), 1)
    })

  it('is refused with a negative time', () => {
    assert.throws(
      () => context({ heartbeat: { timeout: -1 } }),
      /'heartbeat.timeout' must be .* not negative/,
    )
  })
})
