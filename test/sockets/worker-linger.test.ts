import assert from 'node:assert/strict'
import { Pull } from '../../src/index.ts'
import { runChild } from '../helpers/child.ts'
import { freePort } from '../helpers/port.ts'

describe('the shared context, if only a worker has used it', () => {
  it("delays process exit until a late peer has received the worker's message", async () => {
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    using peer = new Pull({ receiveTimeout: 30_000 })
    const { code, stdout } = await runChild('test/sockets/children/worker-linger.ts', {
      args: [address],
      onOutput: () => peer.bindSync(address),
    })
    assert.deepEqual({ code, stdout }, { code: 0, stdout: 'exiting\n' })
    assert.equal(String(await peer.receive()), 'from the worker')
  })
})
