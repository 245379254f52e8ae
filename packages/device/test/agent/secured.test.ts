import { equal, match, rejects } from 'node:assert/strict'
import { Context, Nameserver } from '@czmq/remote'
import { Certificate } from 'czmq'
import { Agent, devices } from '../../src/agent.ts'
import { Inventory } from '../../src/index.ts'
import { type Box, startBox } from '../bed/box.ts'

describe('agents with certificates', () => {
  const [root, shared, ada, eve] = [0, 1, 2, 3].map(() => Certificate.generate())
  let names: Nameserver
  let box: Box
  let nameserver: string
  let agents: Agent[]

  before(async () => {
    names = await Nameserver.start({ address: 'tcp://127.0.0.1:*', certificate: root, grace: 10 })
    nameserver = `${names.address}#${root?.publicKey}`
    box = await startBox({ prompt: 'sw7#' })
    const target = { url: `telnet://127.0.0.1:${box.port}`, name: 'sw7' }
    const start = (service: string): Promise<Agent> =>
      Agent.start({
        ...{ nameserver, service, certificate: shared, clients: ada ? [ada.toPublic()] : [] },
        address: 'tcp://127.0.0.1:*',
        devices: Inventory.of([target]),
      })
    agents = [await start('/agent/1'), await start('/agent/2')]
  })
  after(async () => {
    for (const each of agents) await each.close()
    await names.close()
    await box.stop()
  })

  it('serve allowed clients, and assign each device to one agent even if the agents share a key', async () => {
    await using com = new Context({ nameserver, certificate: ada })
    match(await devices(com).get('sw7')('version'), /^Version 1\n/)
    equal(agents.flatMap(({ driving }) => driving).join(), 'sw7')
  })

  it('reject a client whose key is not allowed', async () => {
    await using com = new Context({ nameserver, certificate: eve, connectTimeout: 1000 })
    const before = box.typed.length
    await rejects(devices(com).get('sw7')('version'), {
      name: 'DeviceError',
      message: /rejected this client's key/,
    })
    equal(box.typed.length, before)
  })
})
