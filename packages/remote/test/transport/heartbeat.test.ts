import assert from 'node:assert/strict'
import { Dealer } from 'czmq'
import { heartbeatOptions } from '../../src/transport/heartbeat.ts'

describe('the heartbeat of a socket', () => {
  for (const [what, heartbeat, timeToLive] of [
    ['as long as the timeout', { interval: 1000, timeout: 3000 }, 3000],
    ['never too short to be sent', { interval: 10, timeout: 30 }, 100],
    ['never too long to be sent', { interval: 1000, timeout: 3_600_000 }, 65_000],
    ['without limit if pings are further apart', { interval: 100_000, timeout: 300_000 }, 0],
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
