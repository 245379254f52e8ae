import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import {
  Certificate,
  Context,
  curveClient,
  curveServer,
  Dealer,
  Publisher,
  Pull,
  Push,
  Router,
  zctx,
  zmq,
  zsocket,
} from '../../src/index.ts'
import { absentPeer } from '../helpers/absent.ts'
import { describePatched, isPatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { failOnUnhandledRejections } from '../helpers/rejections.ts'
import { describeIf } from '../helpers/skip.ts'
import { until } from '../helpers/until.ts'
import { closeAll, codeOf, eventsOf, join, open, upTo } from './ends.ts'

/** A receiver with these options takes only a few messages before it reads. */
const NARROW = { receiveHighWaterMark: 1, receiveBufferSize: 8192 }
const BACKLOG = upTo(100).map(() => 'x'.repeat(100_000))

async function queueForAbsentPeer(options: { context?: Context } = {}): Promise<Push> {
  const push = open(new Push(options))
  push.connect(absentPeer())
  await push.send('task')
  return push
}

describePatched('end', () => {
  afterEach(closeAll)

  it('finishes waiting sends, refuses later ones, and closes the socket', async () => {
    const [push, pull] = [open(new Push({ sendHighWaterMark: 1, linger: 0 })), open(new Pull(NARROW))]
    await join(pull, push)
    const sends = BACKLOG.map((each) => push.send(each))
    const ending = push.end()
    assert.equal(await codeOf(push.send('late')), 'EBADF')
    assert.throws(() => push.trySend('late'), { code: 'EBADF' })
    assert.deepEqual([push.closed, push.writable], [false, false])

    for (const _ of BACKLOG) await pull.receive()
    await Promise.all([...sends, ending, push.end()])
    assert.ok(push.closed)
  })

  it('resolves without a peer if nothing is queued, even with a timeout of 0', async () => {
    for (const socket of [open(new Push()), open(new Publisher()), open(new Router())]) {
      socket.connect(absentPeer())
      await socket.end({ timeout: 0 })
    }
  })

  it('waits for an inproc address to be bound, but not for the peer to read', async () => {
    const [push, pull] = [open(new Push()), open(new Pull())]
    push.connect('inproc://ending')
    await push.send('task')
    const ending = push.end()
    assert.equal(await codeOf(push.waitForPeers(1, { timeout: 20 })), 'EAGAIN')
    assert.ok(!push.closed)
    await pull.bind('inproc://ending')
    await ending
    assert.equal(String(await pull.receive()), 'task')
  })

  it('lets the socket receive while it waits', async () => {
    const [client, server] = [open(new Dealer()), open(new Dealer(NARROW))]
    await join(server, client)
    await client.sendMany(BACKLOG)
    const ending = client.end()
    await server.send('reply')
    assert.equal(String(await client.receive()), 'reply')
    for (const _ of BACKLOG) await server.receive()
    await ending
  })

  it('discards the queue after a timeout, also that of an earlier disconnect', async () => {
    // Closing this context would block while a message lingers
    using context = new Context()
    const [connected, disconnected] = [
      await queueForAbsentPeer({ context }),
      await queueForAbsentPeer({ context }),
    ]
    disconnected.disconnect(absentPeer())
    for (const push of [connected, disconnected]) {
      await assert.rejects(push.end({ timeout: 10 }), { code: 'EAGAIN', message: /Push\.end has discarded/ })
      assert.deepEqual([push.closed, await codeOf(push.end())], [true, 'EAGAIN'])
    }
  })

  it("rejects with the signal's reason, and closes the socket", async () => {
    for (const signal of [AbortSignal.abort(), AbortSignal.timeout(10)]) {
      const push = await queueForAbsentPeer()
      await assert.rejects(push.end({ signal }), (error) => error === signal.reason)
      assert.ok(push.closed)
    }
  })

  it('rejects with EAGAIN if the socket is closed during the call, and with EBADF if before', async () => {
    const [push, closed] = [await queueForAbsentPeer(), new Push()]
    const ending = push.end()
    push.linger = 0
    for (const each of [push, closed]) each.close()
    assert.deepEqual([await codeOf(ending), await codeOf(closed.end())], ['EAGAIN', 'EBADF'])
  })

  it('serves the other peers, and then reports a connection that has lost messages', async () => {
    const [push, leaving, staying] = [open(new Push()), open(new Pull(NARROW)), open(new Pull(NARROW))]
    staying.connect(await join(push, leaving))
    await push.waitForPeers(2)
    await push.sendMany([...BACKLOG, ...BACKLOG])
    leaving.close()
    const ending = assert.rejects(push.end(), { code: 'ECONNRESET', message: /were lost.*catch this error/ })
    for (const _ of BACKLOG) await staying.receive()
    await ending
  })

  it('reports a rejection, and a peer of another type', async () => {
    using context = new Context()
    const certificate = Certificate.generate()
    const [rejecting, other] = [open(new Pull({ context })), open(new Router())]
    curveServer(rejecting, { certificate, allow: [] })
    for (const [server, code] of [[rejecting, 'EACCES'] as const, [other, 'EPROTO'] as const]) {
      const [push, address] = [open(new Push()), `tcp://127.0.0.1:${await freePort('tcp')}`]
      if (server === rejecting) curveClient(push, { serverKey: certificate.publicKey })
      eventsOf(push).on('handshake:error:auth', () => undefined)
      push.connect(address)
      await push.send('task')
      await server.bind(address)
      await assert.rejects(push.end(), { code, message: /messages were lost, because .*\. Check / })
    }
  })

  it('leaves the queue and the linger of a borrowed handle alone', async () => {
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    using context = zctx.new()
    const handle = zsocket.new(context, zmq.PUSH)
    zsocket.setLinger(handle, 1234)
    const [push, pull] = [Push.from(handle), open(new Pull())]
    push.connect(address)
    await push.send('task')
    assert.equal(await codeOf(push.end({ timeout: 0 })), 'EAGAIN')
    assert.equal(zsocket.linger(handle), 1234)
    await pull.bind(address)
    assert.equal(String(await pull.receive()), 'task')
  })

  it('checks its options before it does anything', async () => {
    const push = open(new Push())
    await assert.rejects(push.end({ timeout: -2 }), { code: 'ERR_OUT_OF_RANGE' })
    await assert.rejects(push.end({ signal: AbortSignal.abort(), linger: 1 } as never), TypeError)
    await assert.rejects(push.end(5 as never), { code: 'ERR_INVALID_ARG_TYPE' })
    assert.ok(!push.closed)
  })
})

describePatched('drain', () => {
  afterEach(closeAll)

  it('waits for no handshake once a CURVE client has disconnected', async () => {
    const [pull, certificate] = [open(new Pull()), Certificate.generate()]
    curveClient(pull, { serverKey: certificate.publicKey, certificate })
    const address = absentPeer()
    pull.connect(address)
    pull.disconnect(address)

    const draining = pull.drain()
    await setImmediate()
    assert.ok(pull.closed)
    await draining
  })

  for (const transport of ['tcp', 'inproc'] as const)
    it(`ends a loop after the last message of the last sender, over ${transport}`, async () => {
      const pull = open(new Pull({ receiveHighWaterMark: 10 }))
      const senders = [open(new Push()), open(new Push())] as const
      senders[1].connect(await join(pull, senders[0], transport))
      await pull.waitForPeers(2)
      const draining = pull.drain()
      const sending = (async () => {
        for (const each of senders) await each.sendMany(upTo(300).map(String)).then(() => each.end())
      })()

      let count = 0
      for await (const _ of pull) count++
      await Promise.all([draining, sending])
      assert.equal(count, 600)
    })

  it('stays open for unread messages, and discards them after a timeout', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push)
    await push.send('task')
    await push.end()
    await until(() => pull.readable && pull.peers.length === 0)
    await assert.rejects(pull.drain({ timeout: 20 }), { code: 'EAGAIN', message: /Pull\.drain/ })
    assert.ok(pull.closed)
  })

  it('rejects if the socket is closed, but does not crash a listener that has only started it', async () => {
    failOnUnhandledRejections()
    const [pull, push] = [open(new Pull()), open(new Push())]
    const calls: Promise<void>[] = []
    eventsOf(pull).on('peer:leave', () => calls.push(pull.drain(), pull.drain()))
    await join(pull, push)
    await push.send('task')
    await push.end()
    await until(() => calls.length > 0)

    pull.close()
    // Node reports unhandled rejections before the next turn
    await setImmediate()
    for (const each of calls) await assert.rejects(each, { code: 'EAGAIN', message: /was closed/ })
  })
})

describeIf("a system's libzmq", !isPatched)("with a system's libzmq,", () => {
  afterEach(closeAll)

  it('end, drain and the peers are refused by name', async () => {
    const [push, pull] = [open(new Push()), open(new Pull())]
    await assert.rejects(push.end(), { code: 'ENOTSUP', message: /end needs czmq's own libzmq/ })
    await assert.rejects(pull.drain(), { code: 'ENOTSUP', message: /drain/ })
    await assert.rejects(pull.waitForPeers(1), { code: 'ENOTSUP', message: /waitForPeers/ })
    assert.throws(() => pull.peers, { code: 'ENOTSUP', message: /socket\.peers/ })
    assert.throws(() => eventsOf(pull).on('peer:join', () => {}), { code: 'ENOTSUP', message: /peer:join/ })
    assert.ok(!push.closed && !pull.closed)
  })
})
