import { Context, Nameserver } from '@czmq/remote'
import { Agent, devices } from '../../src/agent.ts'
import { type Device, Inventory, type Place } from '../../src/index.ts'
import { testFolder } from './folder.ts'

const heartbeat = { timeout: 60_000 }

/** A device as the client of an agent sees it. */
export interface AgentDevice {
  readonly host: Device
  stop(): Promise<void>
}

/** Starts a nameserver, an agent for one device, and a client, all in this process. */
export async function startAgentFor(place: Place): Promise<AgentDevice> {
  const { path, remove } = testFolder()
  const nameserver = `ipc://${path}/names`
  const names = await Nameserver.start({ address: nameserver, grace: 10, heartbeat })
  const agent = await Agent.start({
    nameserver,
    address: `ipc://${path}/agent`,
    devices: Inventory.of([{ ...place, name: 'host' }]),
    lease: 600_000,
    heartbeat,
  })
  await agent.registered
  const context = new Context({ nameserver, heartbeat })
  const stop = async () => {
    for (const each of [context, agent, names]) await each.close()
    remove()
  }
  return { host: devices(context).get('host'), stop }
}
