import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { Authenticator, curveServer, Dealer, Router, types, zframe, zmq, zsocket } from '../../src/index.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { isPatched } from '../helpers/patched.ts'
import { freePort } from '../helpers/port.ts'
import { Random } from '../helpers/random.ts'
import { ada, assertGreeted, greet, Scene, service, statusAt } from '../security/scene.ts'
import { keysFrom } from '../system/attacks/box.ts'
import { CurvePeer } from '../system/attacks/curve-peer.ts'
import { Peer } from '../system/attacks/peer.ts'
import { frame, greeting, metadata, property } from '../system/attacks/zmtp.ts'

/** Verifies the limits of CURVE and the authenticator that the guide and SECURITY.md state. */

const ANY = 'tcp://127.0.0.1:*'
/** The flags of a ZMTP command whose size has 8 bytes. */
const LONG_COMMAND = 6

describe('a limit of security:', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  const connectTcp = (address: string) => connect(Number(new URL(address).port), '127.0.0.1').resume()

  it('inproc ignores CURVE, without a warning', async () => {
    const { server } = await scene.serve({ allow: [] })
    greet(scene.push(), await server.bind('inproc://open'))
    await assertGreeted(server)
    assert.deepEqual(await scene.messages(), [])
  })

  it('a raw ROUTER ignores CURVE, without a warning', async () => {
    using server = new Router({ context: scene.context })
    zsocket.setRouterRaw(server.handle, true)
    curveServer(server, { certificate: service, allow: [] })
    connectTcp(await server.bind(ANY)).end('clear')
    await server.receive()
    assert.deepEqual([String((await server.receive())[1]), await scene.messages()], ['clear', []])
  })

  for (const maxMessageSize of [-1, 1000])
    it(`with maxMessageSize ${maxMessageSize}, a large frame before authentication is ${maxMessageSize < 0 ? 'read' : 'refused'}`, async () => {
      const { address } = await scene.serve({ allow: [] }, { maxMessageSize })
      const peer = connectTcp(address).on('error', () => undefined)
      peer.write(Buffer.concat([greeting('CURVE'), frame('', LONG_COMMAND, 2n ** 27n)]))
      // This is more than the system's buffers hold, so the write succeeds only if libzmq reads it
      const error = await new Promise((resolve) => peer.write(Buffer.alloc(2 ** 26), resolve))
      assert.equal(Boolean(error) || peer.destroyed, maxMessageSize > 0)
      peer.destroy()
    })

  it('without an authenticator, a CURVE client can set User-Id', async () => {
    const server = scene.pull({ curveServer: true, curveSecretKey: service.secretKey })
    const peer = new Peer(await server.bind(ANY))
    peer.patience = 30_000
    const client = new CurvePeer(
      peer,
      Buffer.from(service.publicKeyBytes),
      keysFrom(Buffer.from('x')),
      new Random(1),
    )
    assert.ok(await client.shake(Buffer.concat([metadata('PUSH'), property('User-Id', 'admin')])))
    client.message('hello')
    using message = await types.Message.recv(server)
    peer.destroy()
    assert.equal(message.metadata('User-Id'), 'admin')
  })

  it('deny does not exclude a part of an allowed range', async () => {
    new Authenticator({ context: scene.context, allow: '127.0.0.0/8', deny: '127.0.0.1' })
    assert.equal(await statusAt(greet(scene.push(), await scene.pull({ zapDomain: 'shop' }).bind(ANY))), 200)
  })

  it('a hidden certificate allows no client', async () => {
    const allow = temporaryFolder()
    await ada.toPublic().save(`${allow}/.ada`)
    assert.equal(await statusAt(scene.connect((await scene.serve({ allow })).address, ada)), 400)
  })

  it('a secret key that looks like a public key is not detected', async () => {
    // Any 32 bytes are a valid secret key, so this includes the bytes of a public key
    const curveSecretKey = ada.publicKey
    const { address } = await scene.serve({ allow: [curveSecretKey] })
    const keys = {
      curveServerKey: service.publicKey,
      curveSecretKey,
      curvePublicKey: zmq.curvePublic(curveSecretKey),
    }
    assert.equal(await statusAt(greet(scene.push(keys), address)), 400)
  })

  it("a polled ROUTER's first frame has metadata only with the native package or libzmq 4.3.5", async () => {
    const server = zsocket.new(scene.context.handle, zmq.ROUTER)
    using client = new Dealer({ context: scene.context })
    client.connect(`tcp://127.0.0.1:${zsocket.bind(server, ANY)}`)
    await client.send('hello')
    assert.ok(zsocket.poll(server, 30_000))
    using id = zframe.recv(server)
    assert.ok(id)
    assert.equal(zframe.meta(id, 'Peer-Address'), isPatched || zmq.version().patch >= 5 ? '127.0.0.1' : null)
  })

  it('with a linger of 0, changing the connection discards its queue', async () => {
    const [server, client] = [scene.pull(), scene.push({ linger: 0, reconnectInterval: 1 })]
    const address = `tcp://127.0.0.1:${await freePort('tcp')}`
    client.connect(address)
    await client.send('discarded')
    client.disconnect(address)
    // A message on another connection shows that libzmq's thread has handled the disconnect
    greet(client, await server.bind(ANY))
    await assertGreeted(server)
    await server.bind(address)
    await assert.rejects(server.receive({ timeout: 100 }), { code: 'EAGAIN' })
  })
})
