import assert from 'node:assert/strict'
import { Dealer, Pair, Pull, Push, Subscriber, XPublisher } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { closeAll, freeAddress, open, upTo } from './ends.ts'

describePatched('a socket with immediate', () => {
  afterEach(closeAll)

  for (const [Client, Server] of [
    [Dealer, Dealer],
    [Push, Pull],
    [Pair, Pair],
  ] as const)
    it(`sends to its next server after disconnect, as a ${Client.name}`, async () => {
      const client = open(new Client({ immediate: true }))
      for (const round of upTo(20)) {
        const server = open(new Server())
        const address = await server.bind(freeAddress('tcp'))
        const old = client.lastEndpoint
        if (old) client.disconnect(old)
        client.connect(address)
        await client.send(String(round))
        assert.equal(String(await server.receive({ timeout: 30_000 })), String(round))
      }
    })

  it('accepts no message after a disconnect during the handshake', async () => {
    const address = await open(new Pull()).bind(freeAddress('tcp'))
    const client = open(new Push({ immediate: true }))
    for (const round of upTo(200)) {
      client.connect(address)
      // Each round disconnects at another point of the handshake
      for (const _ of upTo(round * 5)) if (client.writable) break
      client.disconnect(address)
      for (const _ of upTo(100)) assert.equal(client.writable, false)
    }
  })

  it('survives a disconnect during the handshake if it has a welcome message', async () => {
    const address = await open(new Subscriber()).bind(freeAddress('tcp'))
    const publisher = open(new XPublisher({ immediate: true, welcomeMessage: 'hello' }))
    for (const round of upTo(200)) {
      publisher.connect(address)
      for (const _ of upTo(round * 5)) assert.equal(publisher.readable, false)
      publisher.disconnect(address)
    }
  })
})
