import { join } from 'node:path'
import { freePort } from '../../helpers/port.ts'

export const isWholeScope: boolean = process.env.CZMQ_TEST_SCOPE === 'all'

export type Transport = 'inproc' | 'ipc' | 'tcp' | 'ws'

/** How the socket under test is connected to its peers. */
export interface Link {
  transport: Transport
  /** `immediate` connects with that option. Over `inproc://`, the events decide which side binds. */
  attachment: 'bind' | 'connect' | 'immediate'
  hasHeartbeats: boolean
}

export const INPROC: Link = { transport: 'inproc', attachment: 'bind', hasHeartbeats: false }

/** All links that pass through libzmq's I/O thread. */
export const WIRE_LINKS: Link[] = (['ipc', 'tcp', 'ws'] as const).flatMap((transport) =>
  (['bind', 'connect', 'immediate'] as const).flatMap((attachment) =>
    [false, true].map((hasHeartbeats) => ({ transport, attachment, hasHeartbeats })),
  ),
)

export function nameLink({ transport, attachment, hasHeartbeats }: Link): string {
  if (transport === 'inproc') return transport
  return `${transport}-${attachment}${hasHeartbeats ? '-heartbeats' : ''}`
}

const ports: number[] = []
let nameCount = 0

/** Returns different addresses. The next call returns the same ports again, so close their sockets first. */
export async function reserveAddresses(
  transport: Transport,
  count: number,
  folder: string,
): Promise<string[]> {
  if (transport === 'inproc') return Array.from({ length: count }, () => `inproc://${nameCount++}`)
  if (transport === 'ipc')
    return Array.from({ length: count }, (_, index) => `ipc://${join(folder, `${index}`)}`)
  while (ports.length < count) ports.push(await freePort('tcp'))
  return ports.slice(0, count).map((port) => `${transport}://127.0.0.1:${port}`)
}
