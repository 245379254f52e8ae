import assert from 'node:assert/strict'
import { C, Certificate, Dealer, Pull, zmq } from '../../src/index.ts'
import { apis } from '../helpers/sockets-of-all-apis.ts'

const { publicKey, secretKey } = Certificate.generate()
const withGssapi = C.zmq_has('gssapi') === 1
const serverOptions = [
  'plain_server',
  'curve_server',
  ...(withGssapi ? (['gssapi_server'] as const) : []),
] as const

for (const { name, withSocket } of apis) {
  describe(`security options of ${name}`, () => {
    it('a CURVE server stays CURVE when the other server options are set to false', () => {
      withSocket(zmq.PULL, (socket) => {
        socket.set('curve_secretkey', secretKey)
        socket.set('curve_server', true)
        for (const option of serverOptions) if (option !== 'curve_server') socket.set(option, false)
        assert.equal(socket.mechanism(), zmq.CURVE)
      })
    })

    it('a CURVE client stays CURVE when all server options are set to false', () => {
      withSocket(zmq.PUSH, (socket) => {
        socket.set('curve_serverkey', publicKey)
        for (const option of serverOptions) socket.set(option, false)
        assert.equal(socket.mechanism(), zmq.CURVE)
      })
    })

    it('a PLAIN client stays PLAIN when all server options are set to false', () => {
      withSocket(zmq.PUSH, (socket) => {
        socket.set('plain_username', 'ada')
        for (const option of serverOptions) socket.set(option, false)
        assert.equal(socket.mechanism(), zmq.PLAIN)
      })
    })

    it('setting the server options to false enables no mechanism', () => {
      withSocket(zmq.PUSH, (socket) => {
        for (const option of serverOptions) socket.set(option, false)
        assert.equal(socket.mechanism(), 0)
      })
    })

    it('setting plain_server or curve_server back to false disables the mechanism', () => {
      withSocket(zmq.PULL, (socket) => {
        for (const option of ['plain_server', 'curve_server'] as const) {
          socket.set(option, true)
          socket.set(option, false)
          assert.equal(socket.mechanism(), 0)
        }
      })
    })
  })

  it(`${name}: setting a routing id that starts with a zero byte throws`, () => {
    withSocket(zmq.DEALER, (socket) => {
      for (const id of ['\0ada', Buffer.from([0, 1, 2, 3, 4])])
        assert.throws(() => socket.set('identity', id), {
          code: 'ERR_INVALID_ARG_VALUE',
          message: /zero byte/,
        })
      socket.set('identity', 'ada')
    })
  })
}

describe('PLAIN credentials', () => {
  it("do not change a server's mechanism when they are unset", () => {
    using server = new Pull({ plainUsername: 'ada', plainServer: true })
    server.plainUsername = null
    assert.equal(server.securityMechanism, 'plain')
    server.curveServer = true
    server.plainPassword = null
    assert.equal(server.securityMechanism, 'curve')
  })

  it('disable PLAIN when a client unsets them', () => {
    using client = new Dealer({ plainUsername: 'ada', plainPassword: 'secret' })
    client.plainUsername = null
    assert.equal(client.securityMechanism, null)
  })

  it('do not disable CURVE when they are cleared through zmq.setsockopt', () => {
    using server = new Pull({ curveServer: true, curveSecretKey: secretKey })
    zmq.setsockopt(server.handle, zmq.PLAIN_USERNAME, new Uint8Array(0))
    assert.equal(server.securityMechanism, 'curve')
  })
})
