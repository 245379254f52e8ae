import { clocks } from './clocks.ts'
import { dyingClients } from './dying-clients.ts'
import { dyingServers } from './dying-servers.ts'
import type { Fault } from './fault.ts'
import { loads } from './loads.ts'
import { network } from './network.ts'
import { resources } from './resources.ts'

export const faults: Fault[] = [
  ...dyingClients,
  ...dyingServers,
  ...resources,
  ...loads,
  ...network,
  ...clocks,
]
