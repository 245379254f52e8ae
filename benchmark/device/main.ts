// Benchmarks @czmq/device: `npm run benchmark -- device`.

import { spawnSync } from 'node:child_process'
import { runCommand } from '../method/command.ts'
import { measureHosts } from './hosts.ts'
import { describeNetmiko, measureCommands, measureJobs, measureMemory } from './sessions.ts'
import { measureTransfers } from './transfer.ts'

await runCommand({
  page: 'benchmark/device/README.md',
  benchmarks: {
    jobs: measureJobs,
    commands: measureCommands,
    memory: measureMemory,
    hosts: measureHosts,
    files: measureTransfers,
  },
  describePeers: () => [
    ...describeNetmiko(),
    ...(/OpenSSH_[\w.]+/.exec(String(spawnSync('ssh', ['-V']).stderr)) ?? []),
  ],
})
