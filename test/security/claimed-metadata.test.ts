import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect } from 'node:net'
import { Authenticator, Context, Dealer, Pull, types, zframe, zmq, zsocket } from '../../src/index.ts'
import { isMusl } from '../../src/raw/library/musl.ts'
import { temporaryFolder } from '../helpers/folder.ts'
import { itOnLinux } from '../helpers/linux.ts'
import { isPatched } from '../helpers/patched.ts'
import { Random } from '../helpers/random.ts'
import { keysFrom } from '../system/attacks/box.ts'
import { CurvePeer } from '../system/attacks/curve-peer.ts'
import { Peer } from '../system/attacks/peer.ts'
import { command, frame, greeting, metadata, property } from '../system/attacks/zmtp.ts'
import { Scene, service } from './scene.ts'

/** The metadata that a handcrafted client claims. */
const CLAIMS = Buffer.concat([
  property('Socket-Type', 'PUSH'),
  property('User-Id', 'admin'),
  property('Group', 'staff'),
  property('Peer-Address', '192.0.2.1'),
])
const NAMES = ['User-Id', 'Group', 'Peer-Address']

describe('metadata that a client sends in its handshake', () => {
  let context: Context

  beforeEach(() => {
    context = new Context()
  })

  afterEach(() => context.close())

  /** Returns the metadata that the server sees on the client's message. */
  const told = async (endpoint = 'tcp://127.0.0.1:*'): Promise<(string | null)[]> => {
    const server = new Pull({ context, zapDomain: 'test', linger: 0 })
    const { port, pathname } = new URL(await server.bind(endpoint))
    const stream = port ? connect(Number(port), '127.0.0.1') : connect(pathname)
    stream.write(Buffer.concat([greeting('NULL'), command('READY', CLAIMS)]))
    for (let said = ''; !said.includes('READY');) said += String((await once(stream, 'data'))[0])
    stream.write(frame('hello'))
    using message = await types.Message.recv(server, { timeout: 30_000 })
    stream.destroy()
    server.close()
    return NAMES.map((name) => message.metadata(name))
  }

  it('is accepted without an authenticator, except for Peer-Address, and User-Id with the patched library', async () => {
    assert.deepEqual(await told(), [isPatched ? null : 'admin', 'staff', '127.0.0.1'])
  })

  itOnLinux('can set Peer-Address over IPC only with musl and an unpatched libzmq', async () => {
    const [, , address] = await told(`ipc://${temporaryFolder()}/socket`)
    if (isMusl) assert.equal(address, isPatched ? null : '192.0.2.1')
    else assert.match(address ?? '', /^localhost:/)
  })

  it('cannot override User-Id with an authenticator, but can set other properties', async () => {
    using authenticator = new Authenticator({ context })
    assert.deepEqual(await told(), ['', 'staff', '127.0.0.1'])
    assert.equal(authenticator.counters.accepted, 1)
  })

  it('cannot override the metadata from a handler', async () => {
    using authenticator = new Authenticator({ context })
    authenticator.use(() => ({ status: 200, userId: 'guest', metadata: { Group: '' } }))
    assert.deepEqual(await told(), ['guest', '', '127.0.0.1'])
  })
})

const ANY = 'tcp://127.0.0.1:*'

describe('the metadata of a message:', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  it('without an authenticator, a CURVE client can set User-Id, unless libzmq is patched', async () => {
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
    assert.equal(message.metadata('User-Id'), isPatched ? null : 'admin')
  })

  it("a polled ROUTER's first frame has metadata only with the patched library or libzmq 4.3.5", async () => {
    const server = zsocket.new(scene.context.handle, zmq.ROUTER)
    using client = new Dealer({ context: scene.context })
    client.connect(`tcp://127.0.0.1:${zsocket.bind(server, ANY)}`)
    await client.send('hello')
    assert.ok(zsocket.poll(server, 30_000))
    using id = zframe.recv(server)
    assert.ok(id)
    assert.equal(zframe.meta(id, 'Peer-Address'), isPatched || zmq.version().patch >= 5 ? '127.0.0.1' : null)
  })
})
