import assert from 'node:assert/strict'
import { Dealer, Pair, Pull, Push, Stream } from '../../src/index.ts'
import { freePort } from '../helpers/port.ts'
import { assertGreeted, greet, Scene } from '../security/scene.ts'
import { closeAll, freeAddress, join, open, upTo } from './ends.ts'

describe('connect:', () => {
  afterEach(closeAll)

  it('names whitespace in an endpoint', () => {
    for (const each of ['tcp://127.0.0.1:1 ', 'tcp://127.0.0.1:1\n', 'tcp://127.0.0.1: 1'])
      assert.throws(() => open(new Pull()).connect(each), /contains a space/)
  })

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
})

describe('disconnect:', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  it('with a linger of 0, changing the connection discards its queue', async () => {
    const [server, client] = [scene.pull(), scene.push({ linger: 0, reconnectInterval: 1 })]
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    client.connect(address)
    await client.send('discarded')
    client.disconnect(address)
    // A message on another connection shows that libzmq's thread has handled the disconnect
    greet(client, await server.bind('tcp://127.0.0.1:*'))
    await assertGreeted(server)
    await server.bind(address)
    await assert.rejects(server.receive({ timeout: 100 }), { code: 'EAGAIN' })
  })
})
