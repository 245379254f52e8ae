import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import {
  Certificate,
  Context,
  curveClient,
  curveServer,
  type PeerEvent,
  Publisher,
  Pull,
  Push,
  Router,
  Subscriber,
} from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { portOf } from '../helpers/port.ts'
import { until } from '../helpers/until.ts'
import { closeAll, codeOf, eventsOf, freeAddress, join, nextIteration, open, upTo } from './ends.ts'

/** Waits without letting the event loop run. */
function blockUntil(isDone: () => boolean): void {
  const deadline = performance.now() + 60_000
  while (!isDone()) assert(performance.now() < deadline, 'the wait has timed out')
}

/** Lets a peer join and leave the socket before the event loop runs again. */
async function visitBriefly(pull: Pull, push: Push): Promise<void> {
  await join(push, pull)
  blockUntil(() => pull.peers.length === 1)
  push.close()
  blockUntil(() => pull.peers.length === 0)
}

function recordPeerEvents(socket: Push | Pull): PeerEvent[] {
  const seen: PeerEvent[] = []
  for (const type of ['peer:join', 'peer:leave'] as const)
    eventsOf(socket).on(type, (event) => seen.push(event))
  return seen
}

describePatched("a socket's peers", () => {
  afterEach(closeAll)

  it('are decoded only once while peers join, and each read returns its own array', async () => {
    const sink = open(new Pull())
    const senders = upTo(40).map(() => open(new Push()))
    const address = await sink.bind(freeAddress('tcp'))
    senders[0]?.connect(address)
    const [first] = await sink.waitForPeers(1)
    for (const each of senders.slice(1)) each.connect(address)
    const all = await sink.waitForPeers(senders.length)
    assert.equal(all[0], first)
    assert.ok(Object.isFrozen(first))

    const ids = all.splice(0).map(({ id }) => id)
    assert.equal(new Set(ids).size, senders.length)
    assert.equal(sink.peers[0], first)
    senders[0]?.close()
    await until(() => sink.peers.length < senders.length)
    assert.deepEqual(
      sink.peers.map(({ id }) => id),
      ids.slice(1),
    )
  })

  it('are the admitted clients with their user ids, but no health check and no rejected client', async () => {
    using context = new Context()
    const [certificate, ada, eve] = [Certificate.generate(), Certificate.generate(), Certificate.generate()]
    const tasks = open(new Push({ context }))
    curveServer(tasks, { certificate, allow: [ada] })
    const seen = recordPeerEvents(tasks)
    const address = await tasks.bind(freeAddress('tcp'))
    const startWorker = (own: Certificate): Pull => {
      const socket = open(new Pull())
      curveClient(socket, { serverKey: certificate.publicKey, certificate: own })
      eventsOf(socket).on('handshake:error:auth', () => undefined)
      socket.connect(address)
      return socket
    }

    await once(connect(portOf(address), '127.0.0.1').end().resume(), 'close')
    assert.equal(await codeOf(startWorker(eve).waitForPeers(1)), 'EACCES')
    const worker = startWorker(ada)
    const [peer] = await tasks.waitForPeers(1)
    assert.equal(peer?.userId, ada.publicKey)
    assert.match(peer.address, /^tcp:\/\/127\.0\.0\.1:\d+$/)
    assert.deepEqual(await worker.waitForPeers(1), [{ id: 1, address, userId: null }])

    worker.close()
    await until(() => seen.length === 2)
    assert.deepEqual(seen, [
      { type: 'peer:join', peer },
      { type: 'peer:leave', peer },
    ])
    assert.deepEqual(tasks.peers, [])
  })

  it('are reported to the first listener, get a new id when they reconnect, and are silent after close', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    const address = await join(pull, push)
    await pull.waitForPeers(1)
    const seen = recordPeerEvents(pull)
    push.disconnect(address)
    await until(() => seen.length === 2)
    push.connect(address)
    await until(() => seen.length === 3)

    const ended = once(pull.events as never, 'end')
    pull.close()
    await ended
    const summary = seen.map(({ type, peer }) => `${type} ${peer.id}`)
    assert.deepEqual([summary, pull.peers], [['peer:join 1', 'peer:leave 1', 'peer:join 2'], []])
  })

  for (const mechanism of ['NULL', 'CURVE'])
    it(`are reported if they have left between connect and its next statement, with ${mechanism}`, async () => {
      const [pull, push] = [open(new Pull()), open(new Push())]
      if (mechanism === 'CURVE') {
        const certificate = Certificate.generate()
        Object.assign(push, { curveServer: true, curveSecretKey: certificate.secretKey })
        curveClient(pull, { serverKey: certificate.publicKey })
      }
      await visitBriefly(pull, push)
      const seen = recordPeerEvents(pull)
      await until(() => seen.length === 2)
      const summary = seen.map(({ type, peer }) => `${type} ${peer.id}`)
      assert.deepEqual(summary, ['peer:join 1', 'peer:leave 1'])
    })

  it('are not reported if they have left in an earlier event loop iteration', async () => {
    const pull = open(new Pull())
    await visitBriefly(pull, open(new Push()))
    eventsOf(pull)
    await nextIteration()
    const seen = recordPeerEvents(pull)
    await join(open(new Push()), pull)
    await until(() => seen.length > 0)
    assert.equal(seen[0]?.peer.id, 2)
  })

  for (const transport of ['tcp', 'inproc'] as const) {
    it(`all get their share after waitForPeers, over ${transport}`, async () => {
      const tasks = open(new Push())
      const address = await tasks.bind(freeAddress(transport))
      const waiting = tasks.waitForPeers(30)
      const workers = upTo(30).map(() => open(new Pull()))
      for (const each of workers) each.connect(address)
      assert.equal(new Set((await waiting).map(({ id }) => id)).size, 30)
      await tasks.sendMany(upTo(30).map(String))
      await Promise.all(workers.map((each) => each.receive()))
    })

    it(`include a subscriber only from its first subscription, over ${transport}`, async () => {
      const [publisher, subscriber] = [open(new Publisher()), open(new Subscriber())]
      await join(publisher, subscriber, transport)
      await subscriber.waitForPeers(1)
      assert.equal(await codeOf(publisher.waitForPeers(1, { timeout: 20 })), 'EAGAIN')
      subscriber.subscribe('news')
      await publisher.waitForPeers(1)
      await publisher.send('news')
      assert.equal(String(await subscriber.receive()), 'news')
    })
  }

  it('are awaited until a timeout, an abort, a close or a failed handshake', async () => {
    const push = open(new Push())
    await assert.rejects(push.waitForPeers(2, { timeout: 0 }), { code: 'EAGAIN', message: /0 of 2 peers/ })
    await assert.rejects(push.waitForPeers(1, { signal: AbortSignal.timeout(5) }), { name: 'TimeoutError' })
    await join(open(new Router()), push)
    assert.equal(await codeOf(push.waitForPeers(1)), 'EPROTO')

    const pull = new Pull()
    const waiting = pull.waitForPeers(1)
    pull.close()
    assert.deepEqual([await codeOf(waiting), await codeOf(pull.waitForPeers(1))], ['EAGAIN', 'EBADF'])
  })

  it('are awaited only with valid arguments', async () => {
    const push = open(new Push())
    await assert.rejects(push.waitForPeers(-1), { code: 'ERR_OUT_OF_RANGE' })
    await assert.rejects(push.waitForPeers('2' as never), { code: 'ERR_INVALID_ARG_TYPE' })
    await assert.rejects(push.waitForPeers(1, { timeOut: 1 } as never), TypeError)
  })
})
