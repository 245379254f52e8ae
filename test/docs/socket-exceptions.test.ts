import assert from 'node:assert/strict'
import { once } from 'node:events'
import { get } from 'node:http'
import {
  C,
  Certificate,
  Context,
  curveKeyPair,
  curveServer,
  Dealer,
  Gossip,
  Pair,
  Pull,
  Push,
  Stream,
} from '../../src/index.ts'
import { describePatched, isPatched } from '../helpers/patched.ts'
import { itIf } from '../helpers/skip.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { closeAll, freeAddress, join, nextEvent, open, upTo } from '../sockets/ends.ts'

/** Verifies the exceptions that the guide states for receiving, for transports and for options. */

describe('an exception to a rule of receiving:', () => {
  afterEach(closeAll)

  async function withBacklog(count: number): Promise<Pull> {
    const [pull, push] = [open(new Pull()), open(new Push())]
    await join(pull, push, 'inproc')
    await push.sendMany(upTo(count))
    return pull
  }

  it('receiveMany and batches can leave messages that have arrived', async () => {
    const pull = await withBacklog(2000)
    await pull.receiveMany(2000)
    await pull.batches(2000).next()
    assert.ok(pull.readable)
  })

  it('tryReceive has no limit for one event loop iteration', async () => {
    const pull = await withBacklog(2000)
    assert.ok(upTo(2000).every(() => pull.tryReceive()))
  })

  it('receiveInto takes a message that does not fit, and puts it into the error', async () => {
    const pull = await withBacklog(1)
    await assert.rejects(pull.receiveInto(Buffer.alloc(0)), { code: 'EMSGSIZE', frames: [Buffer.from('0')] })
    assert.equal(pull.readable, false)
  })

  it('conflate keeps one message for each peer', async () => {
    const pull = open(new Pull({ conflate: true }))
    for (const name of 'ab') {
      const push = open(new Push({ conflate: true }))
      await join(pull, push, 'inproc')
      await push.sendMany([`${name}1`, `${name}2`])
    }
    assert.deepEqual([await pull.receive(), await pull.receive()].map(String).sort(), ['a2', 'b2'])
  })

  it('iterating a closed socket ends without an error', async () => {
    const pull = await withBacklog(1)
    pull.close()
    for (const each of [pull.batches(), pull[Symbol.asyncIterator]()]) assert.ok((await each.next()).done)
  })
})

describe('an exception to a rule of transports:', () => {
  afterEach(closeAll)

  it('a Dealer ignores a second connect to an address, but a Push adds a queue', async () => {
    // A Stream never completes the handshake, so the messages stay in the sender's queues
    const address = await open(new Stream()).bind(freeAddress('tcp'))
    const accepted = [Dealer, Push].map((Class) => {
      const socket = open(new Class({ sendHighWaterMark: 1 }))
      for (const _ of upTo(2)) socket.connect(address)
      return upTo(3).filter(() => socket.trySend('queued')).length
    })
    assert.deepEqual(accepted, [1, 2])
  })

  it('a client does not reconnect to an incompatible peer', async () => {
    const [server, client] = [open(new Pair()), open(new Pull({ reconnectInterval: 1 }))]
    const { events } = client
    await join(server, client)
    while ((await events.receive()).type !== 'disconnect');
    await assert.rejects(events.receive({ timeout: 50 }), { code: 'EAGAIN' })
  })

  itIf('an unpatched libzmq with WebSockets', !isPatched && C.zmq_has('WS') === 1)(
    'a web page bypasses zapDomain',
    async () => {
      const server = open(new Pull({ zapDomain: 'staff' }))
      assert.match(
        String(await collectWarnings(() => server.bind('ws://127.0.0.1:*'))),
        /bypass authentication/,
      )
      const headers = {
        Connection: 'Upgrade',
        Upgrade: 'websocket',
        'Sec-WebSocket-Version': '13',
        'Sec-WebSocket-Protocol': 'ZWS2.0',
        'Sec-WebSocket-Key': Buffer.alloc(16).toString('base64'),
      }
      const url = String(server.lastEndpoint).replace('ws:', 'http:')
      const [, page] = await once(get(url, { headers, agent: false }), 'upgrade')
      // Two masked WebSocket frames: an empty routing id, and the message "A"
      page.write(Buffer.from('828100000000008282000000000041', 'hex'))
      assert.equal(String(await server.receive().finally(() => page.destroy())), 'A')
    },
  )

  it('inproc bypasses CURVE, zapEnforceDomain and tcpAcceptFilter', async () => {
    using context = new Context()
    const options = { context, zapDomain: 'shop', zapEnforceDomain: true, tcpAcceptFilter: '127.0.0.2' }
    const [server, client] = [open(new Pull(options)), open(new Push({ context }))]
    curveServer(server, { certificate: Certificate.generate(), allow: [] })
    await join(server, client, 'inproc')
    await client.send('accepted')
    assert.equal(String(await server.receive()), 'accepted')
  })

  it('inproc bypasses the keys of a Gossip', async () => {
    using server = new Gossip({ keys: curveKeyPair() })
    using client = new Gossip()
    client.connect(await server.bind(freeAddress('inproc')))
    client.publish('key', 'value')
    assert.deepEqual(await server.receive(), { key: 'key', value: 'value' })
  })

  it('inproc reports no events', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    const { events } = pull
    await join(pull, push, 'inproc')
    pull.close()
    assert.deepEqual(await events.receive(), { type: 'end' })
  })
})

describe('an exception to a rule of options:', () => {
  afterEach(closeAll)

  it('heartbeatTimeToLive is rounded down, and is not compared with heartbeatInterval', async () => {
    const push = open(new Push({ heartbeatInterval: 500, heartbeatTimeToLive: 150 }))
    await push.bind(freeAddress('tcp'))
    assert.equal(push.heartbeatTimeToLive, 100)
  })

  describePatched('with draft options,', () => {
    it('a Pair ignores helloMessage', async () => {
      const [server, client] = [open(new Pair({ helloMessage: Buffer.from('hello') })), open(new Pair())]
      await join(server, client)
      await server.send('first')
      assert.equal(String(await client.receive()), 'first')
    })

    it('a Dealer ignores disconnectMessage', async () => {
      const [server, client] = [
        open(new Dealer({ disconnectMessage: Buffer.from('bye') })),
        open(new Dealer()),
      ]
      await Promise.all([nextEvent(server, 'handshake'), join(server, client)])
      client.close()
      await nextEvent(server, 'disconnect')
      const next = open(new Dealer())
      await join(server, next)
      await next.send('first')
      assert.equal(String(await server.receive()), 'first')
    })
  })
})
