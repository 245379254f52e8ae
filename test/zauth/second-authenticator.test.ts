import assert from 'node:assert/strict'
import {
  type Zauth,
  type Zctx,
  type Zsock,
  type Zsocket,
  zauth,
  zctx,
  zmq,
  zsock,
  zsocket,
} from '../../src/index.ts'
import { ada, guest, Scene, service, statusAt } from '../security/scene.ts'

const ANY_PORT = 'tcp://127.0.0.1:0'
const SECRET_KEY = service.secretKey ?? assert.fail('the certificate has no secret key')

describe('two CURVE servers with their own clients, after a second zauth.new has thrown', () => {
  let scene: Scene
  let auth: Zauth
  const servers: (Zsock | Zsocket)[] = []

  beforeEach(() => {
    scene = new Scene()
    auth = zauth.new(zctx.global())
  })

  afterEach(() => {
    for (const each of servers.splice(0)) each.destroy()
    zauth.destroy(auth)
    scene.close()
  })

  function assertAdvice(message: RegExp): void {
    assert.throws(() => zauth.new(zctx.global()), { code: 'EADDRINUSE', message })
  }

  function serveGlobally(domain?: string): string {
    const server = zsock.new(zmq.PULL)
    servers.push(server)
    zsock.setCurveServer(server, true)
    zsock.setCurveSecretkey(server, SECRET_KEY)
    if (domain) zsock.setZapDomain(server, domain)
    return `tcp://127.0.0.1:${zsock.bind(server, ANY_PORT)}`
  }

  function serveIn(context: Zctx): string {
    const server = zsocket.new(context, zmq.PULL)
    servers.push(server)
    zsocket.setCurveServer(server, true)
    zsocket.setCurveSecretkey(server, SECRET_KEY)
    return `tcp://127.0.0.1:${zsocket.bind(server, ANY_PORT)}`
  }

  /** Returns the statuses that Ada and the guest get from a server. */
  async function statusesAt(address: string): Promise<{ ada: number; guest: number }> {
    return {
      ada: await statusAt(scene.connect(address, ada)),
      guest: await statusAt(scene.connect(address, guest)),
    }
  }

  it('each accept only their own if the first authenticator has a domain for each list', async () => {
    zauth.configureCurve(auth, '*', [ada.publicKey])
    const first = serveGlobally()
    assertAdvice(/Configure that one, with a ZAP domain for each list of clients/)

    zauth.configureCurve(auth, 'second', [guest.publicKey])
    const second = serveGlobally('second')
    assert.deepEqual(await statusesAt(first), { ada: 200, guest: 400 })
    assert.deepEqual(await statusesAt(second), { ada: 400, guest: 200 })
  })

  it('each accept only their own if the second authenticator and its socket are in another context', async () => {
    zauth.configureCurve(auth, '*', [ada.publicKey])
    const first = serveGlobally()
    assertAdvice(/create both the authenticator and its sockets in another context/)

    using context = zctx.new()
    zauth.configureCurve(zauth.new(context), '*', [guest.publicKey])
    assert.deepEqual(await statusesAt(first), { ada: 200, guest: 400 })
    assert.deepEqual(await statusesAt(serveIn(context)), { ada: 400, guest: 200 })

    // A server that stays in the global context gets the first list
    assert.deepEqual(await statusesAt(serveGlobally()), { ada: 200, guest: 400 })
  })
})
