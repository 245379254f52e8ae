import assert from 'node:assert/strict'
import { runAndListWarnings } from '../helpers/child-warnings.ts'

const RETURNED_FALSE =
  'CZMQ_REMOTE_IGNORED_OPTION: A handshake function returned false, but its peer was accepted. To refuse the peer, throw'
const RETURNED_PROMISE =
  "CZMQ_REMOTE_IGNORED_OPTION: The handshake's check returned a promise, but calls do not wait for it. Make it synchronous"

describe('a handshake function that does not throw', () => {
  const cases: Record<string, [handshake: string, check: string, warnings: string[]]> = {
    "once for a daemon's false": ['async () => false', '() => {}', [RETURNED_FALSE]],
    "once for a check's false": ['() => 1', '() => false', [RETURNED_FALSE]],
    'once for an async check': ['() => 1', 'async () => {}', [RETURNED_PROMISE]],
    "of nothing for a daemon's promise, or a check's true": ['async () => 0', '() => true', []],
  }
  for (const [title, [handshake, check, warnings]] of Object.entries(cases))
    it(`accepts the peer, and warns ${title}`, async () => {
      const lines = await runAndListWarnings(`for (const name of ['first', 'second']) {
        const proxy = await serve({ get: () => name }, { handshake: ${handshake} }, { handshake: { check: ${check} } })
        console.log(await proxy.get())
      }`)
      assert.deepEqual(lines, ['first', 'second', ...warnings])
    })

  it("accepts a Pyro daemon, and warns of a PyroClient's async check", async () => {
    const lines = await runAndListWarnings(`import { PyroClient, PyroGateway } from '@czmq/remote/pyro'
      import { TestBed } from '@czmq/remote/testing'
      const bed = await TestBed.start({ context: { timeout: 60_000, connectTimeout: 60_000 } })
      bed.daemon.provide('com.foo.it', { get: () => 'served' })
      await bed.daemon.registered
      const gateway = await PyroGateway.start({ context: bed.context, port: 0 })
      const client = new PyroClient({ connectTimeout: 60_000, handshake: { check: async () => {} } })
      closables.push(client, gateway, bed)
      console.log(await client.proxy(gateway.uri('com.foo.it')).get())`)
    assert.deepEqual(lines, ['served', RETURNED_PROMISE])
  })
})
