import assert from 'node:assert/strict'
import { Channel, Dealer, Pair, Pull, Push, zctx, zmq, zsocket } from '../../src/index.ts'
import { absentPeer } from '../helpers/absent.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, codeOf, join, open, transports, upTo } from './ends.ts'

/** More messages than the default queues take at once. */
const LINES = upTo(5000).map(String)

describePatched('close, with sends that wait for room,', () => {
  afterEach(closeAll)

  for (const [Sender, Receiver] of [
    [Push, Pull],
    [Pair, Pair],
    [Channel, Channel],
  ] as const)
    for (const transport of Sender === Channel ? (['tcp'] as const) : transports)
      it(`delivers those of a ${Sender.name} over ${transport}, and refuses the next`, async () => {
        const [sender, receiver] = [open(new Sender()), open(new Receiver())]
        await join(receiver, sender, transport)
        const sending = LINES.map((line) => sender.send(line))
        sender.close()
        await Promise.all(sending)
        await assert.rejects(sender.send('late'), { code: 'EBADF' })
        for (const line of LINES) assert.equal(String(await receiver.receive()), line)
      })

  for (const linger of [0, 1])
    it(`rejects them with a linger of ${linger}`, async () => {
      const push = open(new Push({ linger }))
      push.connect(absentPeer())
      const codes = Promise.all(LINES.map((line) => codeOf(push.send(line))))
      push.close()
      assert.equal((await codes).at(-1), 'EAGAIN')
    })

  it('rejects those of a Dealer', async () => {
    const [sender, receiver] = [open(new Dealer()), open(new Dealer())]
    await join(receiver, sender, 'inproc')
    const codes = Promise.all(LINES.map((line) => codeOf(sender.send(line))))
    sender.close()
    assert.equal((await codes).at(-1), 'EAGAIN')
  })

  it('leaves a borrowed handle its high-water mark', async () => {
    using context = zctx.new()
    const [handle, peer] = [zsocket.new(context, zmq.PUSH), zsocket.new(context, zmq.PULL)]
    zsocket.bind(peer, 'inproc://borrowed')
    zsocket.connect(handle, 'inproc://borrowed')
    const push = Push.from(handle)
    const codes = Promise.all(LINES.map((line) => codeOf(push.send(line))))
    push.close()
    assert.equal((await codes).at(-1), 'EAGAIN')
    using again = Push.from(handle)
    assert.equal(again.trySend('more'), false)
  })
})
