import assert from 'node:assert/strict'
import { captureFailure } from '../zmq/failing.ts'

describe('zsys, when libzmq fails', () => {
  it('throws the error of zmq_ctx_set', async () => {
    assert.equal(
      await captureFailure('zmq_ctx_set', '-1', 'zsys.setIoThreads(1)'),
      'CzmqError EINVAL zmq_ctx_set',
    )
  })
})
