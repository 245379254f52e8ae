import assert from 'node:assert/strict'
import { formatEndpoint, localEndpoints, remoteEndpoint } from '../../src/direct/endpoint.ts'

const TCP_ENDPOINT = 'tcp://127.0.0.1:*'

describe('direct sockets', () => {
  it('leave unusual and invalid endpoints to libzmq', () => {
    for (const each of [
      'inproc://a',
      'ipc://@a',
      'ipc://*',
      `ipc://${'a'.repeat(108)}`,
      'tcp://127.0.0.1:65536',
      'tcp://lo;127.0.0.1:1',
    ])
      assert.deepEqual([remoteEndpoint(each), localEndpoints([TCP_ENDPOINT, each])], [null, null], each)
    assert.deepEqual(
      [
        localEndpoints(['tcp://lo:1']),
        localEndpoints([TCP_ENDPOINT, 'tcp://[::1]:1']),
        remoteEndpoint('tcp://*:1'),
      ],
      [null, null, null],
    )
    assert.deepEqual(localEndpoints(['tcp://[0:0::1]:1', 'ipc://a'])?.map(formatEndpoint), [
      'tcp://[::1]:1',
      'ipc://a',
    ])
  })
})
