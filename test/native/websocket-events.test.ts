import assert from 'node:assert/strict'
import { Certificate, Context, curveClient, curveServer, Pull, Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'

describePatched('the events of a CURVE client over WebSockets', () => {
  /** Counts the client's `handshake` events until its connection ends. */
  async function countHandshakes(allow: '*' | []): Promise<number> {
    const certificate = Certificate.generate()
    using context = new Context()
    using server = new Push({ context })
    using client = new Pull({ context })
    curveServer(server, { certificate, allow })
    curveClient(client, { serverKey: certificate.publicKey })
    let count = 0
    client.events.on('handshake', () => count++).on('handshake:error:auth', () => {})
    const disconnected = new Promise((resolve) => client.events.once('disconnect', resolve))
    client.connect(await server.bind('ws://127.0.0.1:*'))
    if (allow === '*') {
      await server.send('welcome')
      await client.receive()
      server.close()
    }
    await disconnected
    return count
  }

  it('report one handshake if the client is accepted', async () => {
    assert.equal(await countHandshakes('*'), 1)
  })

  it('report no handshake if the client is rejected', async () => {
    assert.equal(await countHandshakes([]), 0)
  })
})
