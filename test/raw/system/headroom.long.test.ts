import assert from 'node:assert/strict'
import { C } from '../../../src/raw/checked.ts'
import { lastErrno } from '../../../src/raw/library/errno.ts'
import { hasRoomForContext } from '../../../src/raw/system/headroom.ts'
import { runChild } from '../../helpers/child.ts'

const EMFILE = 24

describe('descriptor and thread limits:', () => {
  it('creating a socket throws EMFILE instead of aborting when too few descriptors are left', async () => {
    const { code, signal, stdout, stderr } = await runChild('test/raw/system/children/headroom.ts', {
      args: ['descriptors'],
    })
    assert.deepEqual(
      { code, signal, stdout, stderr },
      { code: 0, signal: null, stdout: 'EMFILE\n', stderr: '' },
    )
  })

  it('creating a socket throws EAGAIN when no thread can be started', async () => {
    const { code, signal, stdout, stderr } = await runChild('test/raw/system/children/headroom.ts', {
      args: ['threads'],
    })
    assert.deepEqual(
      { code, signal, stdout, stderr },
      { code: 0, signal: null, stdout: 'EAGAIN\n', stderr: '' },
    )
  })

  it('hasRoomForContext detects a lack of descriptors without calling libzmq', () => {
    assert.equal(hasRoomForContext(2 ** 31 - 1), false)
    assert.equal(lastErrno(), EMFILE)
    assert.equal(hasRoomForContext(1), true)
  })

  it('zsocket_new fails with EMFILE if the context has too many I/O threads', () => {
    const context = C.zctx_new()
    C.zctx_set_iothreads(context, 2 ** 31 - 1)
    assert.equal(C.zsocket_new(context, 8), null)
    assert.equal(C.zmq_errno(), EMFILE)
    C.zctx_destroy([context])
  })
})
