import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer } from 'node:net'
import {
  Certificate,
  Context,
  curveClient,
  curveServer,
  Dealer,
  Publisher,
  Pull,
  Push,
  Reply,
  Request,
  Router,
  type Socket,
  Subscriber,
  zmq,
  zsock,
  zstr,
} from '../../src/index.ts'
import { createSocket } from '../../src/v5-compat.ts'
import { absentPeer } from '../helpers/absent.ts'
import { describePatched } from '../helpers/patched.ts'
import { until } from '../helpers/until.ts'
import { closeAll, open } from './ends.ts'

const ANY_ENDPOINT = 'tcp://127.0.0.1:*'
const REJECTED = { code: 'EACCES', message: /was rejected.*call disconnect and connect/ }
const [service, ada] = [Certificate.generate(), Certificate.generate()]

describePatched('a socket whose connections libzmq has given up', () => {
  let context: Context
  beforeEach(() => {
    context = new Context()
  })
  afterEach(() => {
    closeAll()
    context.close()
  })

  function serve(server: Socket, allow: Certificate[]): Promise<string> {
    curveServer(open(server), { certificate: service, allow })
    return server.bind(ANY_ENDPOINT)
  }

  /** Connects a CURVE client. Its listener keeps the warning away. */
  function connect<Client extends Socket>(client: Client, address: string): Client {
    curveClient(open(client), { serverKey: service.publicKey, certificate: ada })
    client.events.on('handshake:error:auth', () => undefined)
    client.connect(address)
    return client
  }

  async function connectRejected(options = {}): Promise<{ client: Dealer; address: string }> {
    const address = await serve(new Router({ context }), [])
    return { client: connect(new Dealer({ context, linger: 0, ...options }), address), address }
  }

  it('fails one waiting receive, and each send', async () => {
    const { client } = await connectRejected()
    await assert.rejects(client.receive(), REJECTED)
    await assert.rejects(client.receive({ timeout: 10 }), { code: 'EAGAIN' })
    await assert.rejects(client.send('order'), REJECTED)
    assert.throws(() => client.trySend('order'), REJECTED)
  })

  it('fails a send and a receive that are both waiting', async () => {
    const { client } = await connectRejected({ immediate: true })
    await Promise.all([
      assert.rejects(client.send('order'), REJECTED),
      assert.rejects(client.receive(), REJECTED),
    ])
  })

  it('keeps the error for a later receive, while calls that do not wait find nothing', async () => {
    const { client } = await connectRejected({ immediate: true })
    await assert.rejects(client.send('order'), REJECTED)
    assert.deepEqual([client.readable, client.tryReceive()], [false, null])
    await assert.rejects(client.receive({ timeout: 0 }), { code: 'EAGAIN' })
    await assert.rejects(
      client.consume(() => undefined),
      REJECTED,
    )
  })

  it('fails the sends of a Publisher, instead of dropping them', async () => {
    const publisher = connect(new Publisher({ context }), await serve(new Subscriber({ context }), []))
    await assert.rejects(
      until(() => !publisher.trySend('news')),
      REJECTED,
    )
  })

  it('lets a Request start again after disconnect and connect', async () => {
    const refusing = await serve(new Reply({ context }), [])
    const client = connect(new Request({ context, linger: 0 }), refusing)
    await assert.rejects(
      client.send('lost').then(() => client.receive()),
      REJECTED,
    )

    const server = new Reply({ context })
    client.disconnect(refusing)
    client.connect(await serve(server, [ada]))
    await client.send('request')
    await server.send(await server.receive())
    assert.equal(String(await client.receive()), 'request')
  })

  it('fails again after the next rejection', async () => {
    const { client, address } = await connectRejected()
    await assert.rejects(client.receive(), REJECTED)
    client.disconnect(address)
    client.connect(address)
    await assert.rejects(client.receive(), REJECTED)
  })

  for (const action of ['connect', 'bind'] as const)
    it(`does not fail while it has another endpoint, from ${action}`, async () => {
      const { client } = await connectRejected({ immediate: true })
      const disconnected = new Promise((resolve) => client.events.on('disconnect', resolve))
      if (action === 'bind') client.bindSync(ANY_ENDPOINT)
      else client.connect(absentPeer())
      await disconnected
      await assert.rejects(client.receive({ timeout: 50 }), { code: 'EAGAIN' })
      await assert.rejects(client.send('order', { timeout: 10 }), { code: 'EAGAIN' })
    })

  it('fails with EMSGSIZE after the messages before a frame that is too large', async () => {
    const sender = open(new Push({ context, linger: 0 }))
    const receiver = open(new Pull({ context, maxMessageSize: 100 }))
    receiver.connect(await sender.bind(ANY_ENDPOINT))
    await sender.sendMany(['first', 'second', Buffer.alloc(101)])

    const received: string[] = []
    const consuming = receiver.consume((messages) => void received.push(...messages.map(String)))
    await assert.rejects(consuming, { code: 'EMSGSIZE', message: /above maxMessageSize/ })
    assert.deepEqual(received, ['first', 'second'])
  })

  it('fails with ENOMEM if a frame does not fit into memory', async () => {
    const greeting = Buffer.concat([Buffer.from('ff00000000000000017f0300', 'hex'), Buffer.from('NULL')], 64)
    const ready = Buffer.from('\x04\x1a\x05READY\x0bSocket-Type\0\0\0\x04PUSH', 'latin1')
    const hugeHeader = Buffer.from('020fffffffffffffff', 'hex')
    const server = createServer((peer) => {
      peer.on('error', () => undefined).resume()
      peer.write(Buffer.concat([greeting, ready]))
      receiver.events.on('handshake', () => peer.end(hugeHeader))
    })
    const receiver = open(new Pull({ context }))
    await once(server.listen(0, '127.0.0.1').unref(), 'listening')
    void receiver.events
    receiver.connect(`tcp://127.0.0.1:${(server.address() as { port: number }).port}`)
    await assert.rejects(receiver.receive(), { code: 'ENOMEM', message: /did not fit into memory/ })
    await once(server.close(), 'close')
  })

  it('fails the blocking calls of the namespaces, with EPROTO for a wrong socket type', async () => {
    using client = zsock.new(zmq.DEALER)
    zsock.setRcvtimeo(client, 30_000)
    zsock.setImmediate(client, 1)
    zsock.connect(client, await open(new Push({ context })).bind(ANY_ENDPOINT))
    const mismatch = { code: 'EPROTO', message: /socket type.*call disconnect and connect/ }

    assert.throws(() => zstr.send(client, 'order'), mismatch)
    assert.equal(zstr.recvNowait(client), null)
    assert.throws(() => zstr.recv(client), mismatch)
    zsock.setRcvtimeo(client, 1)
    assert.equal(zstr.recv(client), null)
  })

  it('emits an error in v5-compat, and receives again after disconnect and connect', async () => {
    const wrong = await open(new Pull({ context })).bind(ANY_ENDPOINT)
    const sender = open(new Push({ context }))
    const socket = createSocket('pull').on('message', () => undefined)
    try {
      socket.connect(wrong)
      const [error] = await once(socket, 'error')
      assert.equal(error.code, 'EPROTO')

      socket.disconnect(wrong)
      socket.connect(await sender.bind(ANY_ENDPOINT))
      const [[message]] = await Promise.all([once(socket, 'message'), sender.send('task')])
      assert.equal(String(message), 'task')
    } finally {
      socket.close()
    }
  })
})
