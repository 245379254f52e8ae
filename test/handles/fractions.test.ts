import assert from 'node:assert/strict'
import { zctx, zloop, zmq, zpoller, zsocket } from '../../src/index.ts'

/** Each function waits for a socket that gets no message. */
const WAITS: Record<string, (socket: zsocket.Zsocket, timeout: number) => unknown> = {
  'zmq.poll': (socket, timeout) => zmq.poll([zmq.pollitem({ socket })], timeout),
  'zmq.poll with a count': (socket, timeout) => zmq.poll([zmq.pollitem({ socket })], 1, timeout),
  'zsocket.poll': (socket, timeout) => zsocket.poll(socket, timeout),
  'zpoller.wait': (socket, timeout) => {
    using poller = zpoller.new(socket)
    zpoller.wait(poller, timeout)
  },
  'zloop.timer': (_, timeout) => {
    using loop = zloop.new()
    zloop.timer(loop, timeout, 1, () => -1)
    zloop.start(loop)
  },
  'zloop.setTicketDelay': (_, timeout) => {
    using loop = zloop.new()
    zloop.setTicketDelay(loop, timeout)
    zloop.ticket(loop, () => -1)
    zloop.start(loop)
  },
}

describe('a fraction of a millisecond', () => {
  for (const [name, wait] of Object.entries(WAITS)) {
    it(`is rounded up by ${name}, unless it is negative`, () => {
      using context = zctx.new()
      const socket = zsocket.new(context, zmq.PULL)
      const start = performance.now()
      for (let count = 0; count < 20; count++) wait(socket, 1.01)
      // libzmq's clock counts whole milliseconds, so a wait of 2 ms takes more than 1
      assert.ok(performance.now() - start > 20)
      for (const invalid of [-0.5, Number.NaN, Number.POSITIVE_INFINITY])
        assert.throws(() => wait(socket, invalid), { code: 'ERR_OUT_OF_RANGE' })
    })
  }
})
