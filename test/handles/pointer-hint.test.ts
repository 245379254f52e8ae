import assert from 'node:assert/strict'
import { zctx, zmq, zsocket, zstr } from '../../src/index.ts'

describe('a pointer in place of a handle', () => {
  it('throws an error that names both conversions', () => {
    using context = zctx.new()
    const pointer = context.pointer as never
    const expected = { code: 'ERR_INVALID_ARG_TYPE', message: /not a pointer;.*\.pointer.*zsocket\.wrap/ }
    assert.throws(() => zsocket.new(pointer, zmq.PUSH), expected)
    assert.throws(() => zstr.send(pointer, 'a'), expected)
    assert.throws(() => zctx.destroy(pointer), expected)
  })
})
