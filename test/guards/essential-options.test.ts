import assert from 'node:assert/strict'
import { Dealer, Router, zcert, zgossip, zmq, zproxy, zsock, zstr } from '../../src/index.ts'
import * as v5 from '../../src/v5-compat.ts'
import { runCode } from '../helpers/child.ts'
import { ada, assertGreeted, greet, guest, Scene, service } from '../security/scene.ts'

const ANY = 'tcp://127.0.0.1:*'
const SECRET_KEY = service.secretKey ?? ''
const CURVE = { curveServer: true, curveSecretKey: SECRET_KEY }

const refusal = (name: string, remedy: string) => ({
  code: 'EBUSY',
  message: new RegExp(`^EBUSY: ${name} would not apply to tcp://127.0.0.1:\\S+\\. ${remedy}$`),
})

describe('an essential option that is turned on too late', () => {
  let scene: Scene
  beforeEach(() => {
    scene = new Scene()
  })
  afterEach(() => scene.close())

  const setters: Record<string, (socket: zsock.Zsock) => void> = {
    'zcert.apply': (socket) => {
      using certificate = zcert.new()
      zcert.apply(certificate, socket)
    },
    curveServer: (socket) =>
      zmq.setsockopt(socket, zmq.CURVE_SERVER, new Uint8Array(Int32Array.of(1).buffer)),
    curveServerkey: (socket) => zsock.setCurveServerkey(socket, service.publicKey),
    plainServer: (socket) => zsock.setPlainServer(socket, true),
    plainUsername: (socket) => zsock.setPlainUsername(socket, 'ada'),
    zapDomain: (socket) => zsock.setZapDomain(socket, 'shop'),
    maxmsgsize: (socket) => zsock.setMaxmsgsize(socket, 0),
    conflate: (socket) => zsock.setConflate(socket, true),
  }
  for (const [name, set] of Object.entries(setters))
    for (const action of ['bind', 'connect'] as const)
      it(`is refused, and changes nothing: ${name} after ${action}`, () => {
        using socket = zsock.new(zmq.PUSH)
        zsock[action](socket, action === 'bind' ? ANY : scene.pull().bindSync(ANY))
        assert.throws(() => set(socket), refusal(name, `Set it before ${action}`))
        assert.deepEqual([zsock.mechanism(socket), zsock.zapDomain(socket), scene.warnings], [0, '', []])
      })

  for (const [name, value, action] of [
    ['tcpAcceptFilter', '192.0.2.1', 'bind'],
    ['socksProxy', '127.0.0.1:1080', 'connect'],
    ['probeRouter', true, 'connect'],
    ['routingId', 'ada', 'connect'],
  ] as const)
    it(`is refused for the classes only if the endpoint needs it: ${name} after ${action}`, () => {
      // With probeRouter it has a message, for which a system's libzmq can wait forever if the peer closes too
      using bound = new Dealer({ context: scene.context, linger: 0 })
      using connected = new Dealer({ context: scene.context, linger: 0 })
      connected.connect(bound.bindSync(ANY))
      const [missing, other] = action === 'bind' ? [bound, connected] : [connected, bound]
      assert.throws(() => Reflect.set(missing, name, value), refusal(name, `Set it before ${action}`))
      Reflect.set(other, name, value)
    })

  it('advises a socket without an endpoint, whose id then reaches the Router', async () => {
    using broker = new Router({ context: scene.context })
    const address = await broker.bind(ANY)
    using late = zsock.newDealer(address)
    const remedy = 'Create the socket without an endpoint, set its options, and connect last'
    assert.throws(() => zsock.setIdentity(late, 'ada'), refusal('identity', remedy))

    using worker = zsock.new(zmq.DEALER)
    zsock.setIdentity(worker, 'ada')
    zsock.connect(worker, address)
    zstr.send(worker, 'ready')
    assert.deepEqual((await broker.receive()).map(String), ['ada', 'ready'])
  })

  it('refuses another mechanism', () => {
    const server = scene.pull({ plainServer: true })
    server.bindSync(ANY)
    assert.throws(() => Object.assign(server, CURVE), refusal('curveServer', 'Set it before bind'))
  })

  it('allows a restricted endpoint and then an open one', async () => {
    const server = scene.pull(CURVE)
    const encrypted = await server.bind(ANY)
    server.curveServer = false
    greet(scene.push(), await server.bind(ANY))
    await assertGreeted(server)
    scene.connect(encrypted, ada)
    await assertGreeted(server)
    assert.throws(() => Object.assign(server, CURVE), { code: 'EBUSY' })
  })

  it('allows a setting that all endpoints have', () => {
    using dealer = new Dealer({ context: scene.context, tcpAcceptFilter: '127.0.0.1', probeRouter: true })
    dealer.bindSync(ANY)
    dealer.connect(String(process.env.CZMQ_TEST_ABSENT))
    Object.assign(dealer, { tcpAcceptFilter: null, probeRouter: false })
    Object.assign(dealer, { tcpAcceptFilter: '127.0.0.2', probeRouter: true, linger: 0 })
  })

  it('ignores inproc and endpoints that have ended, and allows a new key', () => {
    using socket = zsock.newPush('@inproc://late-mechanism')
    zsock.unbind(socket, `tcp://127.0.0.1:${zsock.bind(socket, ANY)}`)
    const address = scene.pull().bindSync(ANY)
    zsock.connect(socket, address)
    zsock.disconnect(socket, address)
    zsock.setCurveServer(socket, true)
    zsock.setCurveSecretkey(socket, SECRET_KEY)
    zsock.bind(socket, ANY)
    zsock.setCurveSecretkey(socket, guest.secretKey ?? '')
    zsock.bind(socket, ANY)
  })

  it('is refused in an actor', async () => {
    const { stdout, stderr } = await runCode(`
      import { zactor, zsock, zstr } from '$src/index.ts'
      const actor = zactor.new((pipe) => {
        const server = zsock.newPull('tcp://127.0.0.1:0')
        zsock.signal(pipe, 0)
        try {
          zsock.setPlainServer(server, true)
          zstr.send(pipe, 'accepted')
        } catch (error) {
          zstr.send(pipe, error.code)
        }
        zstr.recv(pipe)
      })
      console.log(zstr.recv(actor))
      zactor.destroy(actor)`)
    assert.equal(stdout, 'EBUSY\n', stderr)
  })

  it('refuses a mechanism with v5-compat, and only warns of an identity', async () => {
    const socket = v5.socket('dealer').connect(String(process.env.CZMQ_TEST_ABSENT))
    try {
      assert.throws(() => socket.setsockopt('curve_server', 1), { code: 'EBUSY' })
      socket.setsockopt('identity', 'ada')
    } finally {
      socket.close()
    }
    await scene.warning(/routingId will not take effect/)
  })

  it('is refused for the end of a zproxy that exists', () => {
    using proxy = zproxy.new()
    zproxy.frontend(proxy, zmq.PULL, 'tcp://127.0.0.1:0')
    const encrypt = (side: zproxy.Side) => zproxy.curve(proxy, side, service.publicKey, SECRET_KEY)
    assert.throws(() => encrypt('frontend'), refusal('CURVE', 'Set it before bind'))
    assert.throws(() => zproxy.plain(proxy, 'frontend'), refusal('PLAIN', 'Set it before bind'))
    assert.throws(
      () => zproxy.domain(proxy, 'frontend', 'shop'),
      refusal('the ZAP domain', 'Set it before bind'),
    )
    encrypt('backend')
  })

  it('is refused for a gossip node that is bound', () => {
    using node = zgossip.new()
    zgossip.bind(node, 'tcp://127.0.0.1:0')
    assert.throws(() => zgossip.setSecretkey(node, SECRET_KEY), refusal('CURVE', 'Set it before bind'))
    assert.throws(() => zgossip.zapDomain(node, 'shop'), refusal('the ZAP domain', 'Set it before bind'))
  })
})
