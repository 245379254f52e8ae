import assert from 'node:assert/strict'
import { runChild } from '../helpers/child.ts'
import { EVENT_LOOPS } from '../helpers/tools.ts'

const expected = {
  questions: ['still report correctly that they are not readable or writable', '0'],
  proxy: ['lose no frame in a proxy', '10000'],
  receive: ['deliver each message to the call that waits for it', '2000'],
} as const

for (const backend of EVENT_LOOPS) {
  describe(`asynchronous sockets that signals interrupt (${backend})`, () => {
    for (const [scenario, [title, result]] of Object.entries(expected))
      it(title, async () => {
        const { stdout, stderr, code } = await runChild('test/sockets/children/interrupted.ts', {
          args: [scenario],
          env: { CZMQ_EVENT_LOOP: backend },
        })
        assert.deepEqual([code, stderr, stdout], [0, '', `${result}\n`])
      })
  })
}
