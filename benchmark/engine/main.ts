// Benchmarks @czmq/engine: `npm run benchmark -- engine`.

import { runCommand } from '../method/command.ts'
import { describePackage, findPythonVersion, installPeers } from '../method/programs.ts'
import { measureDurations } from './durations.ts'
import { measureHosts } from './hosts.ts'
import { measureRows, NODE_ROWS, PYTHON_ROWS, QUEUE_ROWS } from './rows.ts'
import { describeServers } from './servers.ts'
import { PYTHON } from './work.ts'

installPeers(import.meta.dirname)
await runCommand({
  page: 'benchmark/engine/README.md',
  benchmarks: {
    node: () => measureRows(NODE_ROWS),
    python: () => measureRows(PYTHON_ROWS),
    queue: () => measureRows(QUEUE_ROWS),
    durations: measureDurations,
    hosts: measureHosts,
  },
  describePeers: () => [
    ...['piscina', 'pythonia', 'bullmq'].map((name) => describePackage(import.meta.dirname, name)),
    ...['joblib', 'pandas'].map((name) => `${name} ${findPythonVersion(PYTHON, name) ?? 'missing'}`),
    ...describeServers(),
  ],
})
