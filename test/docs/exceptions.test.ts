import assert from 'node:assert/strict'
import { chmodSync } from 'node:fs'
import { join as joinPath } from 'node:path'
import {
  Authenticator,
  C,
  Certificate,
  Context,
  curveClient,
  curveServer,
  Gossip,
  Publisher,
  Pull,
  Push,
  Proxy as SocketProxy,
  Subscriber,
  types,
  XPublisher,
  XSubscriber,
  zcert,
  zmq,
  zsocket,
  zstr,
} from '../../src/index.ts'
import type { Socket } from '../../src/sockets/base/socket.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { describePatched } from '../helpers/patched.ts'
import { itIf } from '../helpers/skip.ts'
import { closeAll, freeAddress, join, nextEvent, nextIteration, open } from '../sockets/ends.ts'

/** Verifies the exceptions that the guide and SECURITY.md state for their rules. */

describe('an exception to a rule of sockets:', () => {
  afterEach(closeAll)

  it('maxMessageSize does not limit the number of frames', async () => {
    const [pull, push] = [open(new Pull({ maxMessageSize: 100 })), open(new Push())]
    await join(pull, push)
    await push.send(Array(2000).fill(Buffer.alloc(100)))
    assert.equal((await pull.receive()).length, 2000)
  })

  it('inproc ignores immediate and maxMessageSize, and has no Peer-Address', async () => {
    const [pull, push] = [open(new Pull({ maxMessageSize: 100 })), open(new Push({ immediate: true }))]
    const address = freeAddress('inproc')
    push.connect(address)
    assert.equal(push.trySend(Buffer.alloc(500)), true)
    await pull.bind(address)
    using message = await types.Message.recv(pull)
    assert.deepEqual([message.contentSize, message.metadata('Peer-Address')], [500, null])
  })

  it('a Subscriber with invertMatching needs no subscription', async () => {
    const options = { invertMatching: true }
    const [publisher, subscriber] = [open(new Publisher(options)), open(new Subscriber(options))]
    await join(subscriber, publisher, 'inproc')
    await publisher.send('news')
    assert.equal(String(await subscriber.receive()), 'news')
  })

  it('consume refuses a timeout, and bind, unbind and Proxy.run ignore a signal', async () => {
    const [front, back, source, sink] = [
      open(new Pull()),
      open(new Push()),
      open(new Push()),
      open(new Pull()),
    ]
    const options = { timeout: 0, signal: AbortSignal.abort() }
    // @ts-expect-error: consume has no timeout
    await assert.rejects(front.consume(String, { timeout: 1 }), { code: 'ERR_INVALID_ARG_VALUE' })
    // @ts-expect-error: these methods have no options
    await front.unbind(await front.bind(freeAddress('tcp'), options), options)
    await Promise.all([join(front, source), join(back, sink)])
    const proxy = new SocketProxy(front, back)
    // @ts-expect-error: run has no options
    const running = proxy.run(options)
    await source.send('forwarded')
    assert.equal(String(await sink.receive()), 'forwarded')
    proxy.terminate()
    await running
  })

  it('Gossip waits for its thread, without the event loop', () => {
    using node = new Gossip()
    node.publish('key', 'value')
    assert.equal(node.status(), 1)
  })

  describePatched('with draft options,', () => {
    it('manualLastValue sends only the first message to the latest subscriber alone', async () => {
      const publisher = open(new XPublisher({ manualLastValue: true }))
      const [first, latest] = [open(new Subscriber()), open(new Subscriber())]
      for (const each of [first, latest]) {
        each.subscribe('t')
        await join(publisher, each, 'inproc')
        await publisher.receive()
        zmq.setsockopt(publisher.handle, zmq.SUBSCRIBE, Buffer.from('t'))
      }
      await publisher.sendMany(['t1', 't2'])
      assert.deepEqual([await first.receive(), await latest.receive()].map(String), ['t2', 't1'])
    })

    it('onlyFirstSubscribe accepts a subscription that follows another in one message', async () => {
      const options = { onlyFirstSubscribe: true }
      const [publisher, subscriber] = [open(new XPublisher(options)), open(new XSubscriber(options))]
      await join(publisher, subscriber, 'inproc')
      await subscriber.send(['data', '\x01ignored'])
      await subscriber.send(['\x01first', '\x01second'])
      while (String(await publisher.receive()) !== '\x01second');
      await publisher.sendMany(['ignored', 'second'])
      assert.equal(String(await subscriber.receive()), 'second')
    })
  })
})

describe('an exception to a rule of security:', () => {
  const certificate = Certificate.generate()
  const serverKey = certificate.publicKey
  let context: Context

  function nextRejection(client: Socket): Promise<unknown> {
    return new Promise((resolve) => client.events.on('handshake:error:auth', resolve))
  }

  beforeEach(() => {
    context = new Context()
  })

  afterEach(async () => {
    closeAll()
    context.close()
    await nextIteration()
  })

  itIf('file modes', process.platform !== 'win32')(
    'zcert.load and C accept an exposed secret file',
    async () => {
      const file = joinPath(temporaryFolder(), 'key')
      await certificate.save(file)
      chmodSync(`${file}_secret`, 0o644)
      const [socket, exposed] = [open(new Push({ context })), { code: 'ERR_CZMQ_EXPOSED' }]
      await assert.rejects(Certificate.load(file), exposed)
      assert.throws(() => curveServer(socket, { certificate: file, allow: [] }), exposed)
      assert.throws(() => curveClient(socket, { certificate: file, serverKey }), exposed)
      assert.throws(() => zcert.load(file, { refuseExposed: true }), exposed)
      using loaded = zcert.load(file)
      assert.equal(zcert.secretTxt(loaded), certificate.secretKey)
      const pointer = C.zcert_load(file)
      assert.equal(pointer && C.zcert_secret_txt(pointer), certificate.secretKey)
      C.zcert_destroy([pointer])
    },
  )

  it('a CURVE client retries if the types are incompatible', async () => {
    const [server, client] = [
      open(new Publisher({ context })),
      open(new Push({ context, reconnectInterval: 10 })),
    ]
    curveServer(server, { certificate, allow: '*' })
    curveClient(client, { serverKey })
    await join(server, client)
    for (let attempt = 0; attempt < 3; attempt++) assert.ok(await nextEvent(client, 'disconnect'))
  })

  it('a rejected Publisher still accepts messages', async () => {
    const [server, client] = [open(new Subscriber({ context })), open(new Publisher({ context }))]
    curveServer(server, { certificate, allow: [] })
    curveClient(client, { serverKey })
    await Promise.all([nextRejection(client), join(server, client)])
    assert.equal(client.trySend('dropped'), true)
  })

  // A system's libzmq can abort if a server that connects is closed during a handshake
  describePatched('a server that connects', () => {
    it('decides again after it has rejected its client', async () => {
      const [server, client] = [
        open(new Pull({ context, reconnectInterval: 10 })),
        open(new Push({ context })),
      ]
      const statuses: (200 | 400)[] = [400]
      curveServer(server, { certificate, allow: '*', handler: () => ({ status: statuses.pop() ?? 200 }) })
      curveClient(client, { serverKey })
      await Promise.all([nextRejection(client), nextEvent(client, 'handshake'), join(client, server)])
      await client.send('accepted')
      assert.equal(String(await server.receive()), 'accepted')
    })
  })

  it('Authenticator and curveServer wait for their thread, without the event loop', () => {
    using _ = new Authenticator({ context })
    const [server, client] = [open(new Pull({ context })), open(new Push({ context }))]
    curveServer(server, { certificate, allow: [certificate] })
    curveClient(client, { serverKey, certificate })
    client.connect(server.bindSync(freeAddress('tcp')))
    zsocket.setRcvtimeo(server.handle, 30_000)
    zstr.send(client.handle, 'accepted')
    assert.equal(zstr.recv(server.handle), 'accepted')
  })
})
