import assert from 'node:assert/strict'
import { Certificate, Context, curveClient, curveServer, Pull, Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'

describePatched('a CURVE server that connects, and lingers with a message,', () => {
  const certificate = Certificate.generate()

  function openClient(context: Context): Pull {
    const client = new Pull({ context, handshakeInterval: 0, receiveTimeout: 30_000 })
    curveClient(client, { serverKey: certificate.publicKey })
    return client
  }

  it('delivers it if it disconnects while its handler decides', async () => {
    using context = new Context()
    using client = openClient(context)
    using server = new Push({ context, handshakeInterval: 0, linger: 40_000 })
    const address = await client.bind('tcp://127.0.0.1:*')
    curveServer(server, {
      certificate,
      allow: '*',
      handler() {
        server.disconnect(address)
        return { status: 200 }
      },
    })
    server.connect(address)
    await server.send('last')
    assert.equal(String(await client.receive()), 'last')
  })

  it('closes its connection when it has delivered to a peer that appears later', async () => {
    using context = new Context()
    using client = openClient(context)
    using server = new Push({ context, reconnectInterval: 10, linger: 40_000 })
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    curveServer(server, { certificate, allow: '*' })
    server.connect(address)
    await server.send('last')
    server.disconnect(address)
    const disconnected = new Promise((resolve) => client.events.once('disconnect', resolve))
    await client.bind(address)
    assert.equal(String(await client.receive()), 'last')
    await disconnected
  })
})
