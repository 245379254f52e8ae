import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { request } from 'node:http'
import { connect } from 'node:net'
import { curveKeyPair, Dealer, Pull, Router, Subscriber, XPublisher } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { keysOf } from '../security/authentication.ts'

/** The key and its digest are the example of RFC 6455. */
const KEY = 'dGhlIHNhbXBsZSBub25jZQ=='
const ACCEPT_DIGEST = 's3pPLMBiTxaQ9kYGzzhZRbK+xOo='

/** Resolves to the response's digest of the key, or to null if the server refuses. */
function upgrade(endpoint: string, connection: string, more = {}): Promise<unknown> {
  const headers = {
    Connection: connection,
    Upgrade: 'websocket',
    'Sec-WebSocket-Version': '13',
    'Sec-WebSocket-Protocol': 'ZWS2.0',
    'Sec-WebSocket-Key': KEY,
    ...more,
  }
  return new Promise((resolve) => {
    request(endpoint.replace('ws:', 'http:'), { headers, agent: false })
      .on('upgrade', (response, socket) => {
        socket.destroy()
        resolve(response.headers['sec-websocket-accept'])
      })
      .on('error', () => resolve(null))
      .end()
  })
}

describePatched('the ws:// transport of the patched library', () => {
  it("accepts a Connection header that lists Upgrade, as Firefox's does, and refuses any other", async () => {
    using server = new Pull()
    const endpoint = await server.bind('ws://127.0.0.1:*')
    for (const each of ['keep-alive, Upgrade', 'upgrade,keep-alive', 'Upgrade'])
      assert.equal(await upgrade(endpoint, each), ACCEPT_DIGEST, each)
    for (const each of ['keep-alive', 'upgraded']) assert.equal(await upgrade(endpoint, each), null, each)
  })

  it('accepts long unrelated headers, and whitespace in header lists', async () => {
    using server = new Pull()
    const endpoint = await server.bind('ws://127.0.0.1:*')
    const long = 'x'.repeat(20_000)
    const accepted = [
      { Authorization: `Bearer ${long}`, Cookie: long, Referer: long },
      { 'Sec-WebSocket-Protocol': 'chat,\t ZWS2.0 , other', 'Sec-WebSocket-Key': `\t${KEY} ` },
      { Upgrade: 'h2c, WebSocket' },
    ]
    for (const each of accepted) assert.equal(await upgrade(endpoint, 'Upgrade', each), ACCEPT_DIGEST)
    assert.equal(await upgrade(endpoint, 'Upgrade', { 'Sec-WebSocket-Key': 'x'.repeat(2049) }), null)
  })

  it('passes subscriptions with CURVE', async () => {
    const { server, client } = keysOf().options
    using publisher = new XPublisher({ linger: 0, receiveTimeout: 10_000, ...server })
    using subscriber = new Subscriber({ linger: 0, receiveTimeout: 10_000, ...client })
    subscriber.subscribe('news')
    subscriber.connect(await publisher.bind('ws://127.0.0.1:*'))
    assert.equal(String(await publisher.receive()), '\x01news')
    await publisher.sendMany(['sport', 'news'])
    assert.equal(String(await subscriber.receive()), 'news')
    subscriber.unsubscribe('news')
    assert.equal(String(await publisher.receive()), '\0news')
  })

  it('refuses an unauthenticated WebSocket upgrade if zapDomain is set', async () => {
    using server = new Pull({ zapDomain: 'staff' })
    assert.equal(await upgrade(await server.bind('ws://127.0.0.1:*'), 'Upgrade'), null)
  })

  it('disconnects a peer that sends no request within handshakeInterval', async () => {
    using server = new Pull({ handshakeInterval: 20 })
    const { port } = new URL(await server.bind('ws://127.0.0.1:*'))
    await once(connect(Number(port), '127.0.0.1').resume(), 'close')
  })

  for (const mechanism of ['NULL', 'CURVE']) {
    it(`passes frames of all sizes between sockets, with ${mechanism} and heartbeats`, async () => {
      const [own, peer] = [curveKeyPair(), curveKeyPair()]
      const common = { linger: 0, heartbeatInterval: 5, heartbeatTimeout: 20_000 }
      using server = new Router(common)
      using client = new Dealer(common)
      if (mechanism === 'CURVE') {
        Object.assign(server, { curveServer: true, curveSecretKey: own.secretKey })
        client.curveServerKey = own.publicKey
        Object.assign(client, { curvePublicKey: peer.publicKey, curveSecretKey: peer.secretKey })
      }
      client.connect(await server.bind('ws://127.0.0.1:*/a/b'))
      for (const size of [0, 124, 125, 8192, 65_534, 65_535, 1_000_000]) {
        const frame = randomBytes(size)
        await client.send([frame, 'end'])
        await server.send(await server.receive())
        assert.deepEqual(await client.receive(), [frame, Buffer.from('end')])
      }
    })
  }
})
