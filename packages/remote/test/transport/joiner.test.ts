import assert from 'node:assert/strict'
import { mock } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { pack } from '../../src/protocol/messages.ts'
import { Joiner } from '../../src/transport/libzmq/joiner.ts'

describe('Joiner', () => {
  // Otherwise, on a busy machine, each message could follow a pause
  beforeEach(() => mock.method(performance, 'now', () => 1))
  afterEach(() => mock.restoreAll())

  it('flushes once for the messages of separate callbacks in one event loop iteration', async () => {
    const sent: string[] = []
    const joiner = new Joiner({
      sendMessage: () => sent.push('message') > 0,
      sendLine: (line) => sent.push(line === '' ? 'flush' : 'line') > 0,
      countReads: () => 0,
    })
    // Node runs the queue of `process.nextTick` between these, as between the reads of several sockets
    await Promise.all([1, 2, 3, 4].map((id) => setImmediate().then(() => joiner.send(pack('OK', { id })))))
    await setImmediate()
    assert.deepEqual(sent, ['message', 'line', 'line', 'line', 'flush'])
  })
})
