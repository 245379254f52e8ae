import assert from 'node:assert/strict'
import { Certificate, Pull, Push, zmq } from '../../src/index.ts'
import type { OptionName } from '../../src/raw/io/socket-options.ts'
import { apis } from '../helpers/sockets-of-all-apis.ts'

const { publicKey, secretKey } = Certificate.generate()
const servers: Record<string, Partial<Record<OptionName, unknown>>> = {
  'CURVE server': { curve_server: true, curve_secretkey: secretKey },
  'PLAIN server': { plain_server: true },
  'socket without a mechanism': {},
}

for (const { name, withSocket } of apis) {
  describe(`zapEnforceDomain without zapDomain (${name})`, () => {
    for (const [title, options] of Object.entries(servers)) {
      it(`makes bind and connect throw on a ${title}`, () => {
        withSocket(zmq.DEALER, (socket) => {
          for (const [option, value] of Object.entries(options)) socket.set(option as OptionName, value)
          socket.set('zap_enforce_domain', true)
          const refusal = { code: 'ERR_INVALID_ARG_VALUE', message: /zapDomain/ }
          assert.throws(() => socket.bind('tcp://127.0.0.1:*'), refusal)
          assert.throws(() => socket.connect('tcp://127.0.0.1:9'), refusal)
          socket.set('zap_domain', 'inbox')
          socket.bind('tcp://127.0.0.1:*')
        })
      })
    }
  })
}

describe('zapEnforceDomain', () => {
  it('does not affect clients', () => {
    const clients = [{ plainUsername: 'ada' }, { curveServerKey: publicKey }]
    for (const options of clients) {
      using client = new Push({ ...options, zapEnforceDomain: true, linger: 0 })
      client.connect('tcp://127.0.0.1:9')
    }
  })

  it('makes bind() reject on a server without zapDomain', async () => {
    using server = new Pull({ plainServer: true, zapEnforceDomain: true })
    await assert.rejects(server.bind('tcp://127.0.0.1:*'), { code: 'ERR_INVALID_ARG_VALUE' })
  })
})
