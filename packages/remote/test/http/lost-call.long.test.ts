import assert from 'node:assert/strict'
import { join } from 'node:path'
import { HttpGateway } from '../../src/http.ts'
import { Context, Nameserver } from '../../src/index.ts'
import { useFixtures } from '../helpers/fixtures.ts'
import { startTypeScript } from '../helpers/programs.ts'
import { recordWarnings } from '../helpers/warnings.ts'

describe('an HTTP request whose service crashes', function () {
  this.timeout(120_000)
  const { also } = useFixtures()
  const warnings = recordWarnings('GatewayWarning')

  it('gets a 502, and the gateway warns without showing the arguments', async () => {
    const { address } = also(await Nameserver.start({ address: 'tcp://127.0.0.1:*' }))
    const service = also(startTypeScript(join(import.meta.dirname, 'crashing-service.ts'), [address]))
    assert.equal(await service.readLine(), 'ready')
    const context = also(new Context({ nameserver: address, timeout: 60_000 }))
    const gateway = also(await HttpGateway.start({ context, timeout: 60_000 }))
    const response = await fetch(`${gateway.url}call/com.foo.crashing/run?code=private`, { method: 'POST' })
    assert.match(await response.text(), /ConnectionLost/)
    assert.equal(response.status, 502)
    assert.equal(warnings.length, 1)
    assert.match(warnings[0] ?? '', /^The request for "\/call\/com.foo.crashing\/run" got a 502/)
  })
})
