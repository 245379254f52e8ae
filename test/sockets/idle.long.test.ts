import assert from 'node:assert/strict'
import { capability } from '../../src/index.ts'
import { runChild } from '../helpers/child.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'

/** Runs a scenario of `test/sockets/children/idle-sockets.ts`, which prints its result and then ends by itself. */
async function result(scenario: string, way: string, place = 'main'): Promise<string> {
  const { stdout, stderr, code } = await runChild('test/sockets/children/idle-sockets.ts', {
    args: [scenario, place],
    execArgv: ['--expose-gc'],
    env: { CZMQ_EVENT_LOOP: way },
  })
  // Closing many sockets can take long enough to trigger this warning
  assert.deepEqual([code, stderr.replace(/^czmq: waiting for queued messages .*\n/, '')], [0, ''])
  return stdout.trim()
}

for (const way of EVENT_LOOPS) {
  describe(`a socket on which no call waits (${way})`, () => {
    for (const place of ['main', 'worker'])
      it(`sends its subscriptions to a publisher that connects (${place})`, async () => {
        assert.equal(await result('a new publisher', way, place), '\x01news')
      })

    it('sends its subscriptions again to a publisher that was restarted', async () => {
      assert.equal(await result('a restarted publisher', way), '\x01news')
    })

    it('notices that a peer has disconnected, so that its routing id can be reused', async () => {
      assert.equal(await result('a restarted client with a name', way), 'ada,before ada,after')
    })

    if (capability.draft)
      it('sends its groups to a radio that connects', async () => {
        assert.equal(await result('a new radio', way), 'true')
      })

    it('costs no CPU time, even if it has unread messages', async () => {
      assert.equal(await result('unread messages', way), 'true')
    })

    it('keeps no reference to a delivered message', async () => {
      assert.equal(await result('dropped messages', way), Array(9).fill(true).join(' '))
      assert.equal(await result('a shared message', way), 'true')
    })

    it('is closed when it is garbage-collected', async () => {
      assert.equal(await result('nobody refers to it', way), 'closed')
    })
  })
}
