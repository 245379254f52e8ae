import assert from 'node:assert/strict'
import { Pull, Push, zctx, zframe, zmq, zmsg, zsocket } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'

describe('a function that takes ownership leaves the handle with its caller if it throws:', () => {
  for (const name of ['append', 'add', 'prepend', 'push', 'wrap'] as const)
    it(`zmsg.${name}`, () => {
      const message = zmsg.new()
      using frame = zframe.from('kept')
      zmsg.destroy(message)
      assert.throws(() => zmsg[name](message, frame), { code: 'ERR_CZMQ_DESTROYED' })
      assert.equal(String(zframe.data(frame)), 'kept')
    })

  it('zmsg.send and zframe.send', () => {
    using context = zctx.new()
    using message = zmsg.new()
    using frame = zframe.from('kept')
    const socket = zsocket.new(context, zmq.PUSH)
    zsocket.setSndtimeo(socket, 0)
    zmsg.addstr(message, 'kept')
    assert.throws(() => zmsg.send(message, socket), { code: 'EAGAIN' })
    assert.throws(() => zframe.send(frame, socket), { code: 'EAGAIN' })
    assert.deepEqual([zmsg.popstr(message), String(zframe.data(frame))], ['kept', 'kept'])
  })
})

describe('the methods of sockets that the README names', () => {
  for (const [options, error] of [
    [{ timeout: 1 }, { code: 'EAGAIN' }],
    [{ signal: AbortSignal.abort() }, { name: 'AbortError' }],
  ] as const)
    it(`accept a ${Object.keys(options).join()}`, async () => {
      using push = new Push()
      using pull = new Pull()
      await assert.rejects(push.send('a', options), error)
      await assert.rejects(push.sendMany(['a'], options), error)
      await assert.rejects(push.sendJson('a', options), error)
      await assert.rejects(pull.receive(options), error)
      await assert.rejects(pull.receiveMany(2, options), error)
      await assert.rejects(pull.receiveInto(Buffer.alloc(1), options), error)
      await assert.rejects(pull.receiveJson(options), error)
    })
})

describe('an open socket of C.zmq_socket', () => {
  it('does not delay the exit if it has a context of its own', async () => {
    const code = "import { C, zmq } from '$src/index.ts'\nC.zmq_socket(C.zmq_ctx_new(), zmq.PUSH)"
    assert.deepEqual(await runCode(code), { code: 0, signal: null, stdout: '', stderr: '' })
  })
})
