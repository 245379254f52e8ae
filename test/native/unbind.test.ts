import assert from 'node:assert/strict'
import {
  Gather,
  Publisher,
  Pull,
  Push,
  Scatter,
  Subscriber,
  XPublisher,
  zctx,
  zmq,
  zsock,
  zsocket,
  zstr,
} from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, join, nextEvent, open, upTo } from '../sockets/ends.ts'

/** Together they exceed the system's buffers, so most are still in the sender's queue. */
const TASKS = upTo(200).map((number) => String(number).padEnd(50_000))
const SLOW = { receiveHighWaterMark: 1, receiveBufferSize: 65_536 }

async function assertReceived(reader: Pull | Subscriber | Gather): Promise<void> {
  for (const number of TASKS.keys()) assert.equal(Number.parseInt(String(await reader.receive()), 10), number)
}

describePatched('a socket that only sends', () => {
  afterEach(closeAll)

  for (const address of ['tcp://127.0.0.1:*', 'ipc://*', 'ws://127.0.0.1:*'])
    it(`delivers its queue after unbind from ${address}, and then ends the connection`, async () => {
      const [push, pull] = [open(new Push()), open(new Pull(SLOW))]
      const ended = nextEvent(pull, 'disconnect')
      const endpoint = await push.bind(address)
      pull.connect(endpoint)
      await push.sendMany(TASKS)
      await push.unbind(endpoint)
      assert.equal(push.trySend('late'), false)
      await assertReceived(pull)
      await ended
    })

  it('does so as a Scatter', async () => {
    const [scatter, gather] = [open(new Scatter()), open(new Gather(SLOW))]
    const endpoint = await join(scatter, gather)
    await scatter.sendMany(TASKS)
    await scatter.unbind(endpoint)
    await assertReceived(gather)
  })

  for (const Type of [Publisher, XPublisher])
    it(`does so as a ${Type.name}`, async () => {
      const [feed, reader] = [open(new Type()), open(new Subscriber(SLOW))]
      reader.subscribe()
      const endpoint = await join(feed, reader)
      await feed.waitForPeers(1)
      await feed.sendMany(TASKS)
      await feed.unbind(endpoint)
      await assertReceived(reader)
    })

  it('delivers its queue after disconnect with immediate', async () => {
    const [push, pull] = [open(new Push({ immediate: true })), open(new Pull(SLOW))]
    const endpoint = await join(pull, push)
    await push.sendMany(TASKS)
    push.disconnect(endpoint)
    await assertReceived(pull)
  })

  it('keeps the connections of its other addresses, and frees the port at once', async () => {
    const [push, old, other] = [open(new Push()), open(new Pull(SLOW)), open(new Pull())]
    const endpoint = await join(push, old)
    await push.sendMany(TASKS)
    await join(push, other)
    await push.waitForPeers(2)
    await push.unbind(endpoint)
    await open(new Push()).bind(endpoint)

    await push.sendMany(['one', 'two'])
    assert.deepEqual([String(await other.receive()), String(await other.receive())], ['one', 'two'])
    await assertReceived(old)
  })

  it('lets end wait for what unbind still delivers', async () => {
    const [push, pull] = [open(new Push()), open(new Pull(SLOW))]
    const endpoint = await join(push, pull)
    await push.sendMany(TASKS)
    await push.unbind(endpoint)
    let hasEnded = false
    const ended = push.end().then(() => (hasEnded = true))
    await pull.receive({ timeout: 50 }).catch(() => pull.receive())
    assert.equal(hasEnded, false)
    for (const _ of TASKS.slice(1)) await pull.receive()
    await ended
  })

  it('lets end report what an unbound connection loses', async () => {
    const [push, pull] = [open(new Push()), open(new Pull(SLOW))]
    const endpoint = await join(push, pull)
    await push.sendMany(TASKS)
    await push.unbind(endpoint)
    pull.close()
    await assert.rejects(push.end(), { code: 'ECONNRESET' })
  })

  describe('of the namespaces', () => {
    it('delivers its queue after zsock.unbind, and keeps the linger that it shows', async () => {
      using push = zsock.newPush('@tcp://127.0.0.1:0')
      const pull = open(new Pull(SLOW))
      const endpoint = zsock.lastEndpoint(push) ?? ''
      pull.connect(endpoint)
      for (const each of TASKS) zstr.send(push, each)
      zsock.unbind(push, endpoint)
      assert.equal(zsock.linger(push), 0)
      await assertReceived(pull)
    })

    for (const isImmediate of [false, true])
      it(`delivers its queue after zsocket.disconnect, with immediate: ${isImmediate}`, async () => {
        const pull = open(new Pull(SLOW))
        const endpoint = await pull.bind('tcp://127.0.0.1:*')
        using context = zctx.new()
        const push = zsocket.new(context, zmq.PUSH)
        zsocket.setImmediate(push, isImmediate)
        zsocket.connect(push, endpoint)
        for (const each of TASKS) zstr.send(push, each)
        zsocket.disconnect(push, endpoint)
        await assertReceived(pull)
      })
  })
})
