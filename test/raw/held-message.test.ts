import assert from 'node:assert/strict'
import { Pull, Push, Router } from '../../src/index.ts'
import { HeldMessage } from '../../src/raw/agent/held-message.ts'
import { internals } from '../../src/sockets/base/socket.ts'
import { closeAll, join, open, upTo } from '../sockets/ends.ts'

describe('the message that a proxy holds', () => {
  let message: HeldMessage
  beforeEach(() => {
    message = new HeldMessage()
  })
  afterEach(() => {
    message.destroy()
    closeAll()
  })

  it('is captured whole if its receiver leaves between two frames', async () => {
    const [to, capture, log] = [open(new Push()), open(new Push()), open(new Pull())]
    await join(capture, log, 'inproc')
    const frames = upTo(5000).map((each) => Buffer.from(String(each)))
    const receiver = open(new Pull())
    const address = await join(to, receiver, 'inproc')
    message.copyFrom(frames)
    // While sending, libzmq processes commands only about once a millisecond. This send restarts that
    // interval, so that libzmq usually notices the disconnection in the middle of the long message
    await to.send('')
    receiver.disconnect(address)
    const isSent = message.send(internals(to).core.pointer, internals(capture).core.pointer)
    await capture.send('end')
    assert.equal(String(await log.receive()), isSent ? String(frames) : 'end')
  })

  it('is dropped whole if its first frame fails', async () => {
    const [to, peer] = [open(new Router({ mandatory: true })), open(new Router({ routingId: 'ada' }))]
    await join(peer, to, 'inproc')
    message.copyFrom(['unknown', 'ada', 'not for her'].map((each) => Buffer.from(each)))
    assert.ok(message.send(internals(to).core.pointer, null))
    assert.ok(message.errno !== 0 && !peer.readable)
  })
})
