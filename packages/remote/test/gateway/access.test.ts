import assert from 'node:assert/strict'
import { Certificate } from 'czmq'
import { until } from '../../../../test/helpers/until.ts'
import { HttpGateway } from '../../src/http.ts'
import { type Context, current, invoke, Nameserver } from '../../src/index.ts'
import { PyroClient, PyroGateway } from '../../src/pyro.ts'
import { RunningCommand } from '../cli/running-command.ts'
import { useFixtures } from '../helpers/fixtures.ts'

const KEY = 'a key of some length'
const NAME = 'com.foo.desk'

describe('a gateway whose context has credentials', () => {
  const { also, context, daemon } = useFixtures()
  let nameserver: string

  const withToken = (): Context => Object.assign(context({ nameserver }), { token: 'ada' })

  beforeEach(async () => {
    nameserver = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' })).address
    const service = await daemon({
      nameserver,
      authentication: { validate: (name) => ({ name, roles: [] }) },
    })
    service.provide(NAME, { who: () => current().user?.name })
    await service.registered
  })

  it('does not start without a key', async () => {
    const error = { name: 'ConfigurationError', message: /give the gateway a key.*, or set insecure: true$/ }
    for (const each of [
      withToken(),
      context({ nameserver, certificate: Certificate.generate() }),
      context({ nameserver, handshake: { data: 'sesame' } }),
    ]) {
      await assert.rejects(HttpGateway.start({ context: each }), error)
      await assert.rejects(PyroGateway.start({ context: each }), error)
    }
  })

  for (const options of [{ key: KEY }, { insecure: true }])
    it(`calls with them if it has the option ${Object.keys(options)}`, async () => {
      const { url } = also(await HttpGateway.start({ context: withToken(), ...options }))
      const response = await fetch(`${url}call/${NAME}/who`, {
        method: 'POST',
        headers: { 'x-czmq-key': KEY },
      })
      assert.equal(await response.json(), 'ada')

      const gateway = also(await PyroGateway.start({ context: withToken(), ...options }))
      const client = also(
        new PyroClient({ handshake: { data: { key: KEY } }, timeout: 60_000, connectTimeout: 60_000 }),
      )
      assert.equal(await invoke(client.proxy(gateway.uri(NAME)), 'who'), 'ada')
    })

  it('needs a key on a public address, even with insecure', async () => {
    for (const Gateway of [HttpGateway, PyroGateway])
      await assert.rejects(
        Gateway.start({ context: withToken(), host: '0.0.0.0', insecure: true }),
        /can be reached from other machines/,
      )
  })

  for (const kind of ['http', 'pyro'])
    it(`starts as czmq-remote ${kind} only with one of the flags that its error names`, async () => {
      const args = [kind, '-n', nameserver, `--${kind}-port=0`, '--token', 'ada']
      const { code, err } = await new RunningCommand(args, {}).ended
      assert.deepEqual([code, /\(use (.*)\)$/m.exec(err)?.[1]], [1, `--${kind}-key or --insecure`])

      for (const flag of [`--${kind}-key=${KEY}`, '--insecure']) {
        const command = new RunningCommand([...args, flag], {})
        await until(() => command.out + command.err !== '')
        const result = await command.stop()
        assert.deepEqual([result.code, result.err], [0, ''])
      }
    })
})
