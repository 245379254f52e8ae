import { equal, rejects } from 'node:assert/strict'
import { Context, Nameserver } from '@czmq/remote'
import { Agent, devices } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'
import { testFolder } from '../bed/folder.ts'
import { describeNeeding } from '../bed/programs.ts'

const LOST = { name: 'ConnectionLost', delivered: false }
const heartbeat = { timeout: 60_000 }

describeNeeding(['script'], "after an agent's session has lost its state", () => {
  const { path, remove } = testFolder()
  after(remove)

  it('the client that relies on it is refused until open(), and other clients go on', async () => {
    const nameserver = `ipc://${path}/names`
    await using _names = await Nameserver.start({ address: nameserver, grace: 10, heartbeat })
    await using agent = await Agent.start({
      ...{ nameserver, heartbeat, address: `ipc://${path}/agent`, lease: 600_000 },
      devices: Inventory.of([{ name: 'host', url: 'local:///bin/sh' }]),
    })
    await agent.registered
    await using first = new Context({ nameserver, heartbeat })
    await using second = new Context({ nameserver, heartbeat })
    const owner = devices(first).get('host')
    const other = devices(second).get('host')

    for (const command of ['export A=1', 'A=1\necho $A']) {
      await owner(command)
      await rejects(owner('cat', { timeout: 50 }), { name: 'Timeout' })
      if (command.startsWith('export')) await rejects(other('true'), LOST)
      equal(await other('echo on'), 'on')
      for (const next of ['echo $A', 'echo $A', 'true']) await rejects(owner(next), LOST)
      await owner.open()
      equal(await owner('echo "[$A]"'), '[]')
    }
  })
})
