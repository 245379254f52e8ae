import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe("libzmq's threads", () => {
  it('have enough stack to destroy a deep tree of subscriptions', async () => {
    // Each subscription is a prefix of the next, so that a radix tree gets deep, too
    const { code, stdout, stderr } = await runCode(`
      import { zctx, zmq, zsocket } from '$src/index.ts'
      const context = zctx.new()
      const socket = zsocket.new(context, zmq.SUB)
      for (let length = 1; length <= 4000; length++)
        // An unpatched libzmq loses the other lengths, so czmq refuses them
        if (length < 246 || length > 255) zsocket.setSubscribe(socket, 'x'.repeat(length))
      zctx.destroy(context)
      console.log('destroyed')`)
    assert.deepEqual([code, stdout, stderr], [0, 'destroyed\n', ''])
  })
})
