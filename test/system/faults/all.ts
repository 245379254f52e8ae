import { clockFaults } from './clocks.ts'
import { dyingClients } from './dying-clients.ts'
import { dyingServers } from './dying-servers.ts'
import type { Fault } from './fault.ts'
import { loadFaults } from './loads.ts'
import { networkFaults } from './network.ts'
import { resourceFaults } from './resources.ts'

export const faults: Fault[] = [
  ...dyingClients,
  ...dyingServers,
  ...resourceFaults,
  ...loadFaults,
  ...networkFaults,
  ...clockFaults,
]
