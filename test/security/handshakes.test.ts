import assert from 'node:assert/strict'
import {
  Authenticator,
  Certificate,
  Context,
  curveClient,
  curveServer,
  Publisher,
  Pull,
  Push,
  Subscriber,
  zsocket,
  zstr,
} from '../../src/index.ts'
import type { Socket } from '../../src/sockets/base/socket.ts'
import { describePatched, isPatched } from '../helpers/patched.ts'
import { itIf } from '../helpers/skip.ts'
import { closeAll, freeAddress, join, nextEvent, nextIteration, open } from '../sockets/ends.ts'

describe('CURVE handshakes:', () => {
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

  // With a native package, its sends fail: see sockets/lost-peers.test.ts
  itIf('an unpatched libzmq', !isPatched)('a rejected Publisher still accepts messages', async () => {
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
