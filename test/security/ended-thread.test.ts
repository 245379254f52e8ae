import assert from 'node:assert/strict'
import { runCode } from '../helpers/child.ts'

describe('a CURVE server without zapEnforceDomain', () => {
  it('accepts no client after the authentication thread has ended', async () => {
    const { stdout, stderr, code } = await runCode(`
      import { once } from 'node:events'
      import { Authenticator, Certificate, curveClient, curveKeyPair, Pull, Push } from '$src/index.ts'
      const [started, warning] = [once(process, 'worker'), once(process, 'warning')]
      new Authenticator().curve('*')
      const { publicKey, secretKey } = curveKeyPair()
      async function shakeHands(handshakeInterval) {
        const server = new Pull({ curveServer: true, curveSecretKey: secretKey, handshakeInterval })
        const client = new Push({ linger: 0 })
        curveClient(client, { serverKey: publicKey, certificate: Certificate.generate() })
        const outcome = new Promise((resolve) => {
          for (const type of ['handshake', 'disconnect']) client.events.on(type, () => resolve(type))
        })
        client.connect(await server.bind('tcp://127.0.0.1:*'))
        console.log(await outcome)
        client.close()
        server.close()
      }
      await shakeHands(60_000)
      await (await started)[0].terminate()
      await warning
      await shakeHands(500)`)
    assert.deepEqual({ stdout, code }, { stdout: 'handshake\ndisconnect\n', code: 0 }, stdout + stderr)
  })
})
