import { readFileSync } from 'node:fs'
import { Context, Nameserver } from '@czmq/remote'
import { Agent, devices } from '../../src/agent.ts'
import { type Device, device, Inventory, type Place } from '../../src/index.ts'
import { Link } from '../endings/link.ts'
import { testFolder } from './folder.ts'
import type { LinuxHost } from './linux-host.ts'

export const ROUTES = ['openssh', 'ssh2', 'agent'] as const
const NAME = 'web1'
const LIMITS = { connectTimeout: 60_000, timeout: 60_000 }

export interface Routes {
  /** The relay in front of the server. */
  readonly link: Link
  /** Creates a device. For the route 'agent', that is a new client of the same agent. */
  open(route: (typeof ROUTES)[number], setUp?: (context: Context) => unknown): Device
}

/** Gives the current suite three routes to the account `ada`, with the driver `linux`. */
export function useRoutes(server: LinuxHost): Routes {
  return useRoutesTo(() => ({
    place: server.placeOf('ada'),
    port: Number(/^Port (\d+)/.exec(readFileSync(server.sshConfig, 'utf8'))?.[1]),
  }))
}

/** Gives the current suite three routes to a server. `getServer` is called after the suite's earlier `before` hooks. */
export function useRoutesTo(getServer: () => { readonly place: Place; readonly port: number }): Routes {
  const [{ path, remove }, link] = [testFolder(), new Link()]
  const common = { nameserver: `ipc://${path}/names`, heartbeat: { timeout: 60_000 } }
  let place: Place
  const resources: { close(): unknown }[] = [link]
  const own = <T extends { close(): unknown }>(resource: T): T => {
    resources.unshift(resource)
    return resource
  }
  before(async () => {
    const server = getServer()
    const url = new URL(`${server.place.url}`)
    url.port = String(await link.open(server.port))
    place = { ...server.place, url: url.href, name: NAME }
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
      return devices(context).get(NAME)
    },
  }
}
