import assert from 'node:assert/strict'
import { connect } from 'node:net'
import { C, curveServer, Pull, Router, zsocket } from '../../src/index.ts'
import { isPatched } from '../helpers/patched.ts'
import { describeIf } from '../helpers/skip.ts'
import { assertGreeted, greet, Scene, service } from './scene.ts'

const ANY = 'tcp://127.0.0.1:*'

describe('a transport without authentication:', () => {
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
})

describeIf('an unpatched libzmq with WebSockets', !isPatched && C.zmq_has('WS') === 1)(
  'over WebSockets,',
  () => {
    for (const [options, message] of [
      [{ zapDomain: 'staff' }, /lets web pages bypass authentication. Use PLAIN or CURVE/],
      [{ heartbeatInterval: 1000, receiveHighWaterMark: 0 }, /heartbeat to a web page. Use PLAIN or CURVE/],
    ] as const)
      it(`bind refuses ${Object.keys(options)[0]} until the socket has a mechanism`, async () => {
        using server = new Pull(options)
        await assert.rejects(server.bind('ws://127.0.0.1:*'), { code: 'ENOTSUP', message })
        assert.equal(server.lastEndpoint, null)

        server.plainServer = true
        await server.bind('ws://127.0.0.1:*')
      })
  },
)
