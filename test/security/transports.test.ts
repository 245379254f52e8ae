import assert from 'node:assert/strict'
import { once } from 'node:events'
import { get } from 'node:http'
import { connect } from 'node:net'
import { C, curveServer, Pull, Router, zsocket } from '../../src/index.ts'
import { isPatched } from '../helpers/patched.ts'
import { itIf } from '../helpers/skip.ts'
import { collectWarnings } from '../helpers/warnings.ts'
import { closeAll, open } from '../sockets/ends.ts'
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

describe('over WebSockets,', () => {
  afterEach(closeAll)

  itIf('an unpatched libzmq with WebSockets', !isPatched && C.zmq_has('WS') === 1)(
    'a web page bypasses zapDomain',
    async () => {
      const server = open(new Pull({ zapDomain: 'staff' }))
      assert.match(
        String(await collectWarnings(() => server.bind('ws://127.0.0.1:*'))),
        /bypass authentication/,
      )
      const headers = {
        Connection: 'Upgrade',
        Upgrade: 'websocket',
        'Sec-WebSocket-Version': '13',
        'Sec-WebSocket-Protocol': 'ZWS2.0',
        'Sec-WebSocket-Key': Buffer.alloc(16).toString('base64'),
      }
      const url = String(server.lastEndpoint).replace('ws:', 'http:')
      const [, page] = await once(get(url, { headers, agent: false }), 'upgrade')
      // Two masked WebSocket frames: an empty routing id, and the message "A"
      page.write(Buffer.from('828100000000008282000000000041', 'hex'))
      assert.equal(String(await server.receive().finally(() => page.destroy())), 'A')
    },
  )
})
