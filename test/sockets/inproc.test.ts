import assert from 'node:assert/strict'
import { Certificate, Context, curveServer, Pull, Push, types } from '../../src/index.ts'
import { closeAll, freeAddress, join, open } from './ends.ts'

describe('a connection within the process:', () => {
  afterEach(closeAll)

  it('inproc ignores immediate and maxMessageSize, and has no Peer-Address', async () => {
    const [pull, push] = [open(new Pull({ maxMessageSize: 100 })), open(new Push({ immediate: true }))]
    const address = freeAddress('inproc')
    push.connect(address)
    assert.equal(push.trySend(Buffer.alloc(500)), true)
    await pull.bind(address)
    using message = await types.Message.recv(pull)
    assert.deepEqual([message.contentSize, message.metadata('Peer-Address')], [500, null])
  })

  it('inproc bypasses CURVE, zapEnforceDomain and tcpAcceptFilter', async () => {
    using context = new Context()
    const options = { context, zapDomain: 'shop', zapEnforceDomain: true, tcpAcceptFilter: '127.0.0.2' }
    const [server, client] = [open(new Pull(options)), open(new Push({ context }))]
    curveServer(server, { certificate: Certificate.generate(), allow: [] })
    await join(server, client, 'inproc')
    await client.send('accepted')
    assert.equal(String(await server.receive()), 'accepted')
  })

  it('inproc reports no events', async () => {
    const [pull, push] = [open(new Pull()), open(new Push())]
    const { events } = pull
    await join(pull, push, 'inproc')
    pull.close()
    assert.deepEqual(await events.receive(), { type: 'end' })
  })
})
