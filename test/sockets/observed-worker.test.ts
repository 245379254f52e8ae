import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'

describe('a worker that is terminated while its socket is observed', () => {
  // The first test compiles the sources
  for (const way of EVENT_LOOPS) {
    it(`does not affect the sockets of other threads, and the process exits (${way})`, async () => {
      const outcome = await runChild('test/sockets/children/observed-worker.ts', {
        env: { CZMQ_EVENT_LOOP: way },
      })
      assert.deepEqual(outcome, { code: 0, signal: null, stdout: 'still there\n', stderr: '' })
    })
  }
})
