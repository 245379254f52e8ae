import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import { type ClientHandshake, invoke, type ServerHandshake } from '../../src/index.ts'
import { PyroClient, PyroGateway } from '../../src/pyro.ts'
import { TestBed } from '../../src/testing.ts'
import { LONG_TIMEOUTS, useFixtures } from '../helpers/fixtures.ts'

const NAME = 'com.foo.it'
const REFUSING_CHECKS: [title: string, check: () => unknown, error: object][] = [
  ['returns false', () => false, { name: 'AccessDenied', message: /check has returned false for / }],
  ['is async', async () => true, { name: 'ConfigurationError', message: /Make it synchronous$/ }],
  ['rejects', () => Promise.reject(new Error('no')), { name: 'ConfigurationError' }],
]

describe('the result of a handshake function', () => {
  const { also, daemon: start, context } = useFixtures()
  let callCount = 0
  const service = { count: () => ++callCount }

  beforeEach(() => {
    callCount = 0
  })

  for (const address of ['tcp://127.0.0.1:*', 'inproc://handshake'])
    it(`refuses a client at ${address} if it is false, and accepts the right data`, async () => {
      const daemon = await start({ address, handshake: async (password) => password === 'sesame' })
      daemon.provide(NAME, service)
      const count = (data: string) =>
        invoke(context({ handshake: { data } }).connect(daemon.address, NAME), 'count')

      await assert.rejects(count('a guess'), { name: 'AccessDenied', message: /handshake\.data$/ })
      assert.equal(await count('sesame'), 1)
    })

  async function connect(handshake: ServerHandshake, client: ClientHandshake): Promise<object> {
    const daemon = await start({ handshake })
    daemon.provide(NAME, service)
    return context({ handshake: client }).connect(daemon.address, NAME)
  }

  async function connectPyro(handshake: ClientHandshake): Promise<object> {
    const bed = also(await TestBed.start({ context: LONG_TIMEOUTS }))
    bed.daemon.provide(NAME, service)
    await bed.daemon.registered
    const gateway = also(await PyroGateway.start({ context: bed.context, port: 0 }))
    return also(new PyroClient({ timeout: 60_000, connectTimeout: 60_000, handshake })).proxy(
      gateway.uri(NAME),
    )
  }

  it('accepts the peer if it is any other value', async () => {
    for (const result of [undefined, null, 0, '', true])
      await invoke(await connect(() => result, { check: () => result }), 'count')
    await invoke(await connectPyro({ check: () => true }), 'count')
    assert.equal(callCount, 6)
  })

  for (const [title, check, error] of REFUSING_CHECKS)
    it(`stops the calls of a context and of a PyroClient if check ${title}`, async () => {
      await assert.rejects(invoke(await connect(() => 1, { check }), 'count'), error)
      await assert.rejects(invoke(await connectPyro({ check }), 'count'), error)
      // An unhandled rejection is reported only after the microtasks
      await setImmediate()
      assert.equal(callCount, 0)
    })
})
