import assert from 'node:assert/strict'
import { constants } from 'node:os'
import { retryOnEintr, withEintrRetry } from '../../../src/raw/binding/eintr.ts'
import { DONTWAIT } from '../../../src/raw/generated/constants.ts'
import { koffi } from '../../../src/raw/library/koffi.ts'

describe('the retry on EINTR', () => {
  it('calls an interrupted function again', () => {
    const answers = [-1, -1, 0]
    const call = retryOnEintr(() => {
      koffi.errno(constants.errno.EINTR)
      return answers.shift()
    })
    assert.equal(call(), 0)
  })

  /** Returns the result of a function that is interrupted once, when it is called with this last argument. */
  function answer(name: string, last?: number): number {
    const answers = [-1, 0]
    const call = withEintrRetry(name, () => {
      koffi.errno(constants.errno.EINTR)
      return answers.shift()
    })
    return call('socket', last) as number
  }

  it("applies to non-blocking functions that process a socket's pending commands", () => {
    for (const name of [
      'zmq_bind',
      'zmq_connect',
      'zmq_getsockopt',
      'zmq_socket_monitor',
      'zstr_recv_nowait',
    ])
      assert.equal(answer(name), 0, name)
  })

  it('applies to sends and receives with ZMQ_DONTWAIT, and to polls with a timeout of 0', () => {
    for (const name of ['zmq_send', 'zmq_recv', 'zmq_msg_send', 'zmq_msg_recv', 'zmq_sendmsg'])
      assert.deepEqual([answer(name, DONTWAIT), answer(name, 0)], [0, -1], name)
    for (const name of ['zmq_poll', 'zmq_poller_wait'])
      assert.deepEqual([answer(name, 0), answer(name, 10)], [0, -1], name)
  })
})
