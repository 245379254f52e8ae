import assert from 'node:assert/strict'
import {
  Authenticator,
  Certificate,
  Context,
  curveClient,
  curveServer,
  Reply,
  Request,
} from '../../../src/index.ts'
import { descriptorCount } from '../../helpers/system.ts'
import { until } from '../../helpers/until.ts'
import { Peer } from './peer.ts'
import * as zmtp from './zmtp.ts'

const CLIENT_COUNT = 400

describe('a legitimate client is served', () => {
  let context: Context
  let peers: Peer[] = []
  const certificate = Certificate.generate()

  beforeEach(() => {
    context = new Context()
  })

  afterEach(async () => {
    for (const each of peers) each.destroy()
    peers = []
    context.close()
  })

  const serve = async (options: object = {}) => {
    // If the backlog overflows, TCP retries only after seconds
    const server = new Reply({ context, linger: 0, backlog: 2 * CLIENT_COUNT, ...options })
    const authenticator = curveServer(server, { certificate, allow: '*' })
    const address = await server.bind('tcp://127.0.0.1:*')
    void (async () => {
      for await (const question of server) await server.send(question)
    })()
    return { server, authenticator, address }
  }

  const asks = async (address: string) => {
    using client = new Request({ context, linger: 0 })
    curveClient(client, { serverKey: certificate.publicKey })
    client.connect(address)
    await client.send('question')
    const [answer] = await client.receive({ timeout: 30_000 })
    assert.equal(String(answer), 'question')
  }

  it('while hundreds of peers stall mid-greeting until they time out', async () => {
    const { server, address } = await serve({ handshakeInterval: 2000 })
    const before = descriptorCount()
    peers = Array.from({ length: CLIENT_COUNT }, () => new Peer(address))
    for (const [index, peer] of peers.entries()) peer.write(zmtp.greeting('CURVE').subarray(0, index % 64))
    await until(() => descriptorCount() >= before + CLIENT_COUNT)
    await asks(address)
    await Promise.all(peers.map((each) => each.gone(40_000)))
    await until(() => descriptorCount() <= before)
    await asks(address)
    server.close()
  })

  it('while hundreds of peers start a CURVE handshake with garbage', async () => {
    const { server, address, authenticator } = await serve()
    peers = Array.from({ length: CLIENT_COUNT }, () => new Peer(address))
    const noise = Buffer.alloc(194, 7)
    noise.writeUInt16BE(0x0100)
    for (const peer of peers)
      peer.write(Buffer.concat([zmtp.greeting('CURVE'), zmtp.command('HELLO', noise)]))
    await asks(address)
    await Promise.all(peers.map((each) => each.gone(40_000)))
    await asks(address)
    assert.equal(authenticator.counters.accepted, 2)
    server.close()
  })

  it('while other clients are temporarily refused by the rate limit', async () => {
    const authenticator = new Authenticator({
      context,
      limits: { rate: 50 },
      plain: new Map([['user', 'password']]),
    })
    using server = new Reply({ context, linger: 0, backlog: 2 * CLIENT_COUNT, plainServer: true })
    const address = await server.bind('tcp://127.0.0.1:*')
    const hello = zmtp.command('HELLO', zmtp.credentials('user', 'guessed'))
    peers = Array.from({ length: CLIENT_COUNT }, () => new Peer(address))
    for (const peer of peers) peer.write(Buffer.concat([zmtp.greeting('PLAIN'), hello]))
    await until(() => authenticator.counters.limited > 0)
    for (const peer of peers) peer.destroy()
    using client = new Request({ context, linger: 0, plainUsername: 'user', plainPassword: 'password' })
    client.connect(address)
    await client.send('question')
    assert.equal(String(await server.receive({ timeout: 30_000 })), 'question')
    assert.equal(authenticator.counters.accepted, 1)
  })

  it('after peers were disconnected for exceeding maxMessageSize', async () => {
    using server = new Reply({ context, linger: 0, maxMessageSize: 1000 })
    const address = await server.bind('tcp://127.0.0.1:*')
    const before = process.memoryUsage.rss()
    peers = [1001n, 65_536n, 2n ** 32n, 2n ** 40n, 2n ** 63n - 1n, 2n ** 64n - 1n].map((size) => {
      const peer = new Peer(address)
      const ready = zmtp.command('READY', zmtp.metadata('REQ'))
      peer.write(
        Buffer.concat([zmtp.greeting('NULL'), ready, zmtp.frame('', zmtp.MORE), zmtp.frame('x', 2, size)]),
      )
      return peer
    })
    await Promise.all(peers.map((each) => each.gone(40_000)))
    assert.equal(server.tryReceive(), null)
    assert.ok(process.memoryUsage.rss() - before < 64 * 1024 * 1024)
    using client = new Request({ context, linger: 0 })
    client.connect(address)
    await client.send('x'.repeat(1000))
    assert.equal(String(await server.receive({ timeout: 30_000 })), 'x'.repeat(1000))
  })
})
