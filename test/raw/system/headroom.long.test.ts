import assert from 'node:assert/strict'
import { C } from '../../../src/raw/checked.ts'
import { lastErrno } from '../../../src/raw/library/errno.ts'
import { hasRoomForContext } from '../../../src/raw/system/headroom.ts'
import { runChild } from '../../helpers/child.ts'

const EMFILE = 24

describe('a process without free descriptors or threads', () => {
  it('gets EMFILE instead of a socket, however many descriptors are left', async () => {
    const { code, signal, stdout, stderr } = await runChild('test/raw/system/children/headroom.ts', {
      args: ['descriptors'],
    })
    assert.deepEqual(
      { code, signal, stdout, stderr },
      { code: 0, signal: null, stdout: 'EMFILE\n', stderr: '' },
    )
  })

  it('gets EAGAIN instead of a socket when there are too many threads', async () => {
    const { code, signal, stdout, stderr } = await runChild('test/raw/system/children/headroom.ts', {
      args: ['threads'],
    })
    assert.deepEqual(
      { code, signal, stdout, stderr },
      { code: 0, signal: null, stdout: 'EAGAIN\n', stderr: '' },
    )
  })

  it('is detected before libzmq is called', () => {
    assert.equal(hasRoomForContext(2 ** 31 - 1), false)
    assert.equal(lastErrno(), EMFILE)
    assert.equal(hasRoomForContext(1), true)
  })

  it('cannot create a socket in a context with too many I/O threads', () => {
    const context = C.zctx_new()
    C.zctx_set_iothreads(context, 2 ** 31 - 1)
    assert.equal(C.zsocket_new(context, 8), null)
    assert.equal(C.zmq_errno(), EMFILE)
    C.zctx_destroy([context])
  })
})
