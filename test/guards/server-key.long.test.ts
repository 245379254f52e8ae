import assert from 'node:assert/strict'
import { zsys } from '../../src/index.ts'
import { runCode } from '../helpers/child.ts'
import { describeIf } from '../helpers/skip.ts'

/**
 * For each API, the names that make a client and a server, and code that connects two sockets with key pairs.
 * `start` applies the names that it gets, and returns a function that sends and receives a message.
 */
const APIS = {
  'the classes': {
    names: { client: 'curveServerKey', server: 'curveServer' },
    code: `
      const keysOf = (each) => ({ curvePublicKey: zcert.publicTxt(each), curveSecretKey: zcert.secretTxt(each) })
      async function start(names) {
        const server = keep(new Pull({ ...keysOf(certificate), receiveTimeout: 30_000 }))
        const client = keep(new Push({ ...keysOf(zcert.new()), linger: 0 }))
        if (names.server) server[names.server] = true
        if (names.client) client[names.client] = zcert.publicTxt(certificate)
        client.connect(await server.bind('tcp://127.0.0.1:*'))
        return async () => {
          await client.send('hello')
          return server.receive()
        }
      }`,
  },
  zsock: {
    names: { client: 'setCurveServerkey', server: 'setCurveServer' },
    code: `
      function start(names) {
        const server = keep(zsock.new(zmq.PULL))
        const client = keep(zsock.new(zmq.PUSH))
        zsock.setRcvtimeo(server, 30_000)
        zcert.apply(certificate, server)
        zcert.apply(zcert.new(), client)
        if (names.server) zsock[names.server](server, true)
        if (names.client) zsock[names.client](client, zcert.publicTxt(certificate))
        zsock.connect(client, 'tcp://127.0.0.1:' + zsock.bind(server, 'tcp://127.0.0.1:0'))
        return () => {
          zstr.send(client, 'hello')
          return zstr.recv(server)
        }
      }`,
  },
}

describeIf('CURVE in libzmq', zsys.hasCurve())('after the warning of a missing server key', () => {
  for (const [api, { names, code }] of Object.entries(APIS))
    for (const [side, name] of Object.entries(names))
      it(`a message arrives with ${name} on the ${side}, for ${api}`, async () => {
        const outcome = await runCode(`
          import { Pull, Push, zcert, zmq, zsock, zstr } from '$src/index.ts'
          import { collectWarnings } from '$test/helpers/warnings.ts'
          const certificate = zcert.new()
          const sockets = new Set()
          function keep(socket) {
            sockets.add(socket)
            return socket
          }
          ${code}
          const names = ${JSON.stringify(names)}
          console.log(String(await collectWarnings(() => start({ ...names, ${side}: null }))))
          const exchange = await start(names)
          console.log(String(await exchange()))`)
        assert.equal(outcome.code, 0, outcome.stderr)

        const [warning = '', received] = outcome.stdout.split('\n')
        assert.match(warning, new RegExp(`no handshake can succeed.*\\b${name}\\b[^,]* on a ${side}`))
        assert.equal(received, 'hello')
      })
})
