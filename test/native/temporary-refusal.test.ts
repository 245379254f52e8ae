import assert from 'node:assert/strict'
import { Authenticator, Context, Pull, Push } from '../../src/index.ts'
import { describePatched } from '../helpers/patched.ts'
import { MECHANISMS } from '../security/authentication.ts'

describePatched('a client that gets ZAP status 300, with the patched library,', () => {
  for (const [mechanism, optionsOf] of Object.entries(MECHANISMS))
    for (const transport of ['tcp', 'ws'])
      for (const binder of ['server', 'client']) {
        it(`retries with ${mechanism} over ${transport} if the ${binder} binds`, async () => {
          using context = new Context()
          using authenticator = new Authenticator({ context })
          let requests = 0
          authenticator.use(() => ({ status: ++requests <= 2 ? 300 : 200 }))
          const options = optionsOf()
          const common = { context, linger: 0, handshakeInterval: 0, reconnectInterval: 1 }
          using server = new Pull({ ...common, zapDomain: 'shop', ...options.server })
          using client = new Push({ ...common, ...options.client })
          const [bound, connected] = binder === 'server' ? [server, client] : [client, server]
          connected.connect(await bound.bind(`${transport}://127.0.0.1:*`))
          await client.send('order', { timeout: 10_000 })
          assert.equal(String(await server.receive({ timeout: 10_000 })), 'order')
          assert.equal(requests, 3)
        })
      }
})
