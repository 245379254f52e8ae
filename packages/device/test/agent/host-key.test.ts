import { equal, match } from 'node:assert/strict'
import { Context, Nameserver } from '@czmq/remote'
import { Agent, devices } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'
import { startBox } from '../bed/box.ts'
import { captureWarnings } from '../bed/warnings.ts'

describe("an agent's client", () => {
  it('is warned once of a fingerprint that an earlier login could not check', async () => {
    const gate = await startBox({
      prompt: 'gate#',
      commands: { ssh: (talk) => Object.assign(talk, { prompt: 'r1#' }) },
    })
    const jump = `telnet://127.0.0.1:${gate.port}`
    const inventory = Inventory.of([
      { name: 'r1', url: 'ssh://127.0.0.1', jump, hostKey: `SHA256:${'A'.repeat(43)}` },
    ])
    const address = 'tcp://127.0.0.1:*'
    const names = await Nameserver.start({ address, grace: 10 })
    const nameserver = names.address
    await captureWarnings(() => inventory.get('r1').open())
    const agent = await Agent.start({
      nameserver,
      service: '/agent/1',
      address,
      devices: inventory,
      insecure: true,
    })
    try {
      await using context = new Context({ nameserver })
      const r1 = devices(context).get('r1')
      const warnings = await captureWarnings(() => Promise.all([r1('version'), r1('version')]))
      equal(warnings.length, 1)
      match(warnings.join(), /r1: The fingerprint in hostKey was not checked/)
    } finally {
      await agent.close()
      await names.close()
      await gate.stop()
    }
  })
})
