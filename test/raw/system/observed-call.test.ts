import assert from 'node:assert/strict'
import { C, zmq } from '../../../src/index.ts'
import { join, runJoinable } from '../../../src/raw/system/native-threads.ts'
import { createObservedCall } from '../../../src/raw/system/observed-call.ts'

describe('createObservedCall:', () => {
  it('returnsWithin() is false while the function runs, and true once it has returned', () => {
    const context = C.zmq_ctx_new() ?? assert.fail()
    const socket = C.zmq_socket(context, zmq.PUSH) ?? assert.fail()
    const call = createObservedCall('zmq_ctx_term', context)
    const thread = runJoinable(call.name, call.argument) ?? assert.fail()
    assert.equal(call.returnsWithin(20), false)
    C.zmq_close(socket)
    assert.equal(call.returnsWithin(30_000), true)
    join(thread)
    call.destroy()
  })

  it('the function never runs if the call is destroyed before a thread starts', () => {
    const counter = C.zmq_atomic_counter_new() ?? assert.fail()
    createObservedCall('zmq_atomic_counter_inc', counter).destroy()
    assert.equal(C.zmq_atomic_counter_value(counter), 0)
    C.zmq_atomic_counter_destroy([counter])
  })
})
