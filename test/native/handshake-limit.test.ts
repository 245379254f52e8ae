import assert from 'node:assert/strict'
import { Authenticator, C, zmq } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { ada, Scene, service } from '../security/scene.ts'

const MECHANISMS = {
  'a ZAP domain': [{ zapDomain: 'shop' }, {}],
  PLAIN: [{ plainServer: true }, { plainUsername: 'ada', plainPassword: 'secret' }],
  CURVE: [
    { curveServer: true, curveSecretKey: service.secretKey },
    { curveServerKey: service.publicKey, curvePublicKey: ada.publicKey, curveSecretKey: ada.secretKey },
  ],
}
const LARGE_MESSAGE = Buffer.alloc(2 ** 20, 'large')

describePatched('the limit of 64 KiB before authentication', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
    new Authenticator({ context: scene.context }).use(() => ({ status: 200 }))
  })
  afterEach(() => scene.close())

  /** Connects a client whose handshake has `size` bytes of metadata, and whose first message is large. */
  async function connect(transport: string, [serverOptions, clientOptions]: object[], size: number) {
    const [server, client] = [scene.pull(serverOptions), scene.push(clientOptions)]
    const metadata = Buffer.from(`X-Padding:${'x'.repeat(size)}\0`)
    assert.equal(C.zmq_setsockopt(client.handle.pointer, zmq.METADATA, metadata, metadata.length - 1), 0)
    const { events } = server
    client.connect(await server.bind(`${transport}://127.0.0.1:*`))
    client.trySend(LARGE_MESSAGE)
    return { server, events }
  }

  for (const transport of ['tcp', 'ws']) {
    for (const [name, options] of Object.entries(MECHANISMS)) {
      it(`disconnects a peer with a larger handshake: ${name} over ${transport}`, async () => {
        const { server, events } = await connect(transport, options, 65_536)
        while ((await events.receive()).type !== 'disconnect');
        assert.equal(server.tryReceive(), null)
      })

      it(`allows a smaller handshake, and a large first message: ${name} over ${transport}`, async () => {
        const { server } = await connect(transport, options, 65_000)
        assert.deepEqual(await server.receive(), [LARGE_MESSAGE])
      })
    }

    it(`is then replaced by maxMessageSize over ${transport}`, async () => {
      const { server, events } = await connect(transport, [{ zapDomain: 'shop', maxMessageSize: 100_000 }], 1)
      while ((await events.receive()).type !== 'disconnect');
      assert.equal(server.tryReceive(), null)
    })

    it(`does not apply without authentication over ${transport}`, async () => {
      const { server } = await connect(transport, [], 100_000)
      assert.deepEqual(await server.receive(), [LARGE_MESSAGE])
    })
  }
})
