import assert from 'node:assert/strict'
import { capability } from '../../src/index.ts'
import { runChild } from '../helpers/child.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'

/** Runs a scenario of `test/sockets/children/idle-sockets.ts`, which prints its result and then ends by itself. */
async function runScenario(scenario: string, backend: string, place = 'main'): Promise<string> {
  const { stdout, stderr, code } = await runChild('test/sockets/children/idle-sockets.ts', {
    args: [scenario, place],
    execArgv: ['--expose-gc'],
    env: { CZMQ_EVENT_LOOP: backend },
  })
  assert.deepEqual([code, stderr], [0, ''])
  return stdout.trim()
}

for (const backend of EVENT_LOOPS) {
  describe(`a socket without pending calls (${backend})`, () => {
    for (const place of ['main', 'worker'])
      it(`sends its subscriptions to a publisher that connects (${place})`, async () => {
        assert.equal(await runScenario('a new publisher', backend, place), '\x01news')
      })

    it('sends its subscriptions again to a publisher that was restarted', async () => {
      assert.equal(await runScenario('a restarted publisher', backend), '\x01news')
    })

    it('frees the routing id of a disconnected peer for reuse', async () => {
      assert.equal(await runScenario('a restarted client with a name', backend), 'ada,before ada,after')
    })

    if (capability.draft)
      it('sends its groups to a radio that connects', async () => {
        assert.equal(await runScenario('a new radio', backend), 'true')
      })

    it('costs no CPU time, even if it has unread messages', async () => {
      assert.equal(await runScenario('unread messages', backend), 'true')
    })

    it('keeps no reference to a delivered message', async () => {
      assert.equal(await runScenario('dropped messages', backend), Array(9).fill(true).join(' '))
      assert.equal(await runScenario('a shared message', backend), 'true')
    })

    it('is closed when it is garbage-collected', async () => {
      assert.equal(await runScenario('nobody refers to it', backend), 'closed')
    })
  })
}
