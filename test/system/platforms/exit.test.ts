// One case for each platform-specific part of process and thread exit. The long tests have all combinations.

import assert from 'node:assert/strict'
import { Pull } from '../../../src/index.ts'
import { runChild, runCode } from '../../helpers/child.ts'
import { MESSAGE_COUNT } from '../../helpers/children/sockets-situations.ts'

describe('on every platform, process exit', () => {
  for (const place of ['the main thread', 'a worker', 'a worker of a main thread without sockets'])
    it(`delivers the messages of ${place}`, async () => {
      using peer = new Pull({ receiveTimeout: 30_000, receiveHighWaterMark: 0 })
      const outcome = await runChild('test/helpers/children/sockets-exit.ts', {
        args: ['messages of a context of its own', 'process.exit', place],
        env: { PEER: await peer.bind('tcp://127.0.0.1:*') },
      })
      assert.deepEqual(outcome, { code: 7, signal: null, stdout: 'ready\n', stderr: '' })
      for (let index = 0; index < MESSAGE_COUNT; index++)
        assert.equal(String(await peer.receive()), String(index))
    })

  it("delivers a message that lingers in CZMQ's own context", async () => {
    using peer = new Pull({ receiveTimeout: 30_000 })
    const outcome = await runCode(`import { zsock, zstr } from '$src/index.ts'
      const socket = zsock.newPush()
      zsock.setLinger(socket, -1)
      zsock.connect(socket, '${await peer.bind('tcp://127.0.0.1:*')}')
      zstr.send(socket, 'x'.repeat(20_000_000))
      process.exit(7)`)
    assert.deepEqual(outcome, { code: 7, signal: null, stdout: '', stderr: '' })
    assert.equal((await peer.receive())[0]?.length, 20_000_000)
  })

  it('does not wait for the authenticator of a terminated worker', async () => {
    const args = ['an authentication of a context that lingers', 'a normal end', 'a terminated worker']
    assert.deepEqual(await runChild('test/helpers/children/exit.ts', { args }), {
      code: 0,
      signal: null,
      stdout: 'ready\n',
      stderr: '',
    })
  })
})
