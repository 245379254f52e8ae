import assert from 'node:assert/strict'
import { captureFailure } from '../zmq/failing.ts'

describe('zpoller, when CZMQ fails', () => {
  it('throws the error of zpoller_add', async () => {
    assert.equal(
      await captureFailure('zpoller_add', '-1', 'zpoller.new(socket)'),
      'CzmqError EINVAL zpoller_add',
    )
  })
})
