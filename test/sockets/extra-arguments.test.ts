import assert from 'node:assert/strict'
import { Dealer, Router } from '../../src/index.ts'
import { closeAll, open } from './ends.ts'

describe('an argument after an address', () => {
  afterEach(closeAll)

  it('is refused before the socket connects, if it is another address', () => {
    const socket = open(new Dealer())
    const connect = (text: string) => Reflect.apply(socket.connect, socket, ['inproc://first', text])
    assert.throws(() => connect('inproc://second'), /Use socket\.connect\(address\) for each address/)
    assert.equal(socket.writable, false)
    connect('SIGUSR2')
    assert.equal(socket.writable, true)
  })

  it('is refused if it is a routing id beside immediate, and works without that option', async () => {
    const router = open(new Router({ immediate: true }))
    const peer = open(new Router())
    const address = await peer.bind('tcp://127.0.0.1:*')
    assert.throws(() => router.connect(address, { routingId: 'peer' }), /immediate is set\. Use only one/)

    router.immediate = false
    router.connect(address, { routingId: 'peer' })
    await router.send(['peer', 'hello'])
    assert.equal(String((await peer.receive())[1]), 'hello')
  })
})
