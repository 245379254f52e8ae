import { readFileSync } from 'node:fs'
import { Context, Nameserver } from '@czmq/remote'
import { Agent, devices } from '../../src/agent.ts'
import { type Device, device, Inventory } from '../../src/index.ts'
import { Link } from '../endings/link.ts'
import { testFolder } from './folder.ts'
import type { LinuxHost } from './linux-host.ts'

export const ROUTES = ['openssh', 'ssh2', 'agent'] as const
const LIMITS = { connectTimeout: 60_000, timeout: 60_000 }

export interface Routes {
  /** The relay in front of the host's sshd. */
  readonly link: Link
  /** Creates a device. For the route 'agent', that is a new client of the same agent. */
  open(route: (typeof ROUTES)[number], setUp?: (context: Context) => unknown): Device
}

/** Gives the current suite three routes to the account `ada`, with the driver `linux`. */
export function useRoutes(server: LinuxHost): Routes {
  const [{ path, remove }, link] = [testFolder(), new Link()]
  const common = { nameserver: `ipc://${path}/names`, heartbeat: { timeout: 60_000 } }
  const place = { ...server.placeOf('ada'), name: 'web1' }
  const resources: { close(): unknown }[] = [link]
  const own = <T extends { close(): unknown }>(resource: T): T => {
    resources.unshift(resource)
    return resource
  }
  before(async () => {
    const port = await link.open(Number(/^Port (\d+)/.exec(readFileSync(server.sshConfig, 'utf8'))?.[1]))
    place.url = `ssh://ada@127.0.0.1:${port}/linux`
    own(await Nameserver.start({ address: common.nameserver, heartbeat: common.heartbeat, grace: 10 }))
    const inventory = Inventory.of([place], { defaults: LIMITS })
    own(await Agent.start({ ...common, address: `ipc://${path}/agent`, devices: inventory, lease: 600_000 }))
  })
  after(async () => {
    for (const each of resources) await each.close()
    remove()
  })
  return {
    link,
    open: (route, setUp) => {
      if (route !== 'agent') return own(device({ ...place, transport: route }, LIMITS))
      const context = own(new Context({ ...LIMITS, ...common }))
      setUp?.(context)
      return devices(context).get(place.name)
    },
  }
}
