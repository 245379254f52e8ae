import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('warnings', () => {
  it('that zeromq.js also has keep its name, and get a code', async () => {
    const { stdout, stderr } = await runCode(`
      import { Push } from '$src/index.ts'
      import * as v5 from '$src/v5-compat.ts'
      process.on('warning', ({ name, code }) => console.log(name, code))
      const push = new Push()
      await push.bind('tcp://127.0.0.1:*')
      push.backlog = 5
      const socket = v5.socket('push')
      v5.Context.setMaxThreads(3)
      socket.bindSync('inproc://jobs')
      socket.close()
      socket.send('job')`)
    assert.deepEqual(
      stdout.trim().split('\n'),
      ['Warning CZMQ_LATE_OPTION', 'Warning CZMQ_LATE_CONTEXT_OPTION', 'Warning CZMQ_DISCARDED'],
      stderr,
    )
  })
})
