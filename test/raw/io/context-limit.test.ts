import assert from 'node:assert/strict'
import { C, Context, Dealer, Pull, type Socket, zctx, zmq, zsocket } from '../../../src/index.ts'
import { runCode } from '../../helpers/child.ts'

/** Waits for the first disconnect. */
async function waitForDisconnect(socket: Socket): Promise<void> {
  for await (const { type } of socket.events) if (type === 'disconnect') return
}

describe('the maxMessageSize of a context', () => {
  it('limits what peers send to its sockets', async () => {
    using context = new Context({ maxMessageSize: 1000 })
    using receiver = new Dealer({ context })
    using sender = new Dealer({ linger: 0, reconnectInterval: -1 })
    sender.connect(await receiver.bind('tcp://127.0.0.1:*'))
    await sender.send('x'.repeat(1000))
    assert.equal((await receiver.receive({ timeout: 30_000 }))[0]?.length, 1000)
    const end = waitForDisconnect(sender)
    await sender.send('x'.repeat(1001))
    await end
    assert.equal(receiver.readable, false)
  })

  it('is the default for sockets that are created later', () => {
    using context = new Context()
    using before = new Pull({ context })
    context.maxMessageSize = 1000
    using after = new Pull({ context })
    using own = new Pull({ context, maxMessageSize: 2000 })
    using without = new Pull({ context, maxMessageSize: -1 })
    const found = [before, after, own, without].map((each) => each.maxMessageSize)
    assert.deepEqual(found, [-1, 1000, 2000, -1])
    context.maxMessageSize = 2 ** 31 - 1
    using unlimited = new Pull({ context })
    assert.equal(unlimited.maxMessageSize, -1)
  })

  it('does not apply to inproc', async () => {
    using context = new Context({ maxMessageSize: 10 })
    using receiver = new Dealer({ context })
    using sender = new Dealer({ context, linger: 0 })
    sender.connect(await receiver.bind('inproc://large'))
    await sender.send('x'.repeat(1000))
    assert.equal((await receiver.receive({ timeout: 30_000 }))[0]?.length, 1000)
  })

  it('applies to the sockets of a zctx', () => {
    using context = zctx.new()
    zsocket.new(context, zmq.PULL)
    const underlying = zctx.underlying(context)
    assert.ok(underlying)
    C.zmq_ctx_set(underlying, zmq.MAX_MSGSZ, 1000)
    assert.equal(zsocket.maxmsgsize(zsocket.new(context, zmq.PULL)), 1000)
  })

  it("applies to a zsock and a zsocket in CZMQ's global context", async () => {
    const { stdout } = await runCode(`
      import { zctx, zmq, zsock, zsocket, zsys } from '$src/index.ts'
      zsys.setMaxMsgsz(1000)
      using self = zsock.new(zmq.PULL)
      using pull = zsock.newPull()
      using socket = zsocket.new(zctx.global(), zmq.PULL)
      console.log(zsock.maxmsgsize(self), zsock.maxmsgsize(pull), zsocket.maxmsgsize(socket))`)
    assert.equal(stdout, '1000 1000 1000\n')
  })
})
