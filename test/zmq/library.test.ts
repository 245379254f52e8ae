import assert from 'node:assert/strict'
import { C, zmq } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { isWindows } from '../helpers/system.ts'

describe('zmq', () => {
  it('returns the version of libzmq', () => {
    const { major, minor, patch } = zmq.version()
    assert.equal(major, 4)
    assert.ok(Number.isInteger(minor) && Number.isInteger(patch))
  })

  it('returns the errno of the last call, even if it is the first function used', async () => {
    const { stdout } = await runCode(`
      import { C, zmq } from '$src/index.ts'
      C.zmq_ctx_set(C.zmq_ctx_new(), -1, 0)
      console.log(zmq.errno() === zmq.EINVAL)`)
    assert.equal(stdout, 'true\n')
    C.zmq_z85_decode(new Uint8Array(4), 'x')
    assert.equal(zmq.errno(), zmq.EINVAL)
  })

  it('describes errno values', () => {
    assert.equal(zmq.strerror(zmq.EAGAIN), 'Resource temporarily unavailable')
    assert.equal(zmq.strerror(zmq.EFSM), 'Operation cannot be accomplished in current state')
    assert.match(zmq.strerror(-5), /-5|^Unknown error$|^No error information$/)
    assert.throws(() => zmq.strerror(1.5), { code: 'ERR_OUT_OF_RANGE' })
  })

  it('reports the capabilities of libzmq', () => {
    assert.equal(zmq.has('ipc'), !isWindows)
    assert.equal(zmq.has('no such thing'), false)
    assert.throws(() => zmq.has('ipc\0'), { code: 'ERR_INVALID_ARG_VALUE' })
  })
})
