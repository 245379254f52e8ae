// Benchmarks @czmq/remote: `npm run benchmark -- remote`.

import { randomUUID } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { withBusyLoops } from '../method/busy-loops.ts'
import { runCommand } from '../method/command.ts'
import { compareJobs, compareRates, mapValues, type Runner, type Sample } from '../method/compare.ts'
import { compareCosts } from '../method/costs.ts'
import { createRunner, describePackage, installPeers, readOutput, start } from '../method/programs.ts'
import { selectRows, settings } from '../method/settings.ts'
import { listContestants, tabulate } from '../method/tables.ts'
import {
  type Contestants,
  libraryContestants,
  ownContestants,
  peerProgram,
  transportContestants,
  withEncryption,
} from './contestants.ts'
import {
  ALL_ROWS,
  CALL_ROWS,
  COST_ROWS,
  LOAD_ROWS,
  MAIN_ROWS,
  type Measurement,
  TRANSPORT_ROWS,
} from './measurements.ts'
import { DEADLINE_MS, OVERLOAD_FACTOR } from './overload.ts'
import { comparePyro } from './pyro.ts'
import { writeKeys } from './security.ts'

const ANY_PORT = 'tcp://127.0.0.1:*'
const OVERLOAD_CALLS = 15_000

const folder = mkdtempSync(join(tmpdir(), 'czmq-benchmark-'))
process.on('exit', () => rmSync(folder, { recursive: true }))

async function encrypt(all: Contestants): Promise<Contestants> {
  const keys = mkdtempSync(join(folder, 'keys-'))
  await writeKeys(keys)
  return withEncryption(all, keys)
}

function listStarters(
  all: Contestants,
  title: string,
): Record<string, () => Promise<Required<Runner> | null>> {
  return mapValues(all, (program) => async () => {
    const address = ALL_ROWS[title]?.usesIpc ? `ipc://${folder}/${randomUUID().slice(0, 8)}` : ANY_PORT
    const server = start(program, 'serve', address)
    const client = start(program, title, await server.line())
    const runner = createRunner([client], [server])
    if ((await client.line()) === 'ready') return runner
    await runner.stop()
    return null
  })
}

function measureRows(all: Contestants, rows: Record<string, Measurement>): Promise<string> {
  const layout = { title: 'per second', peers: ['gRPC', "Cap'n Web", 'sockets alone'], showsCpu: true }
  return tabulate(layout, rows, (row, title) => {
    const compare = () => compareRates(listStarters(all, title), row)
    return row.keepsCoresAwake ? withBusyLoops('idle', compare) : compare()
  })
}

function measureTransports(): Promise<string> {
  const all = { direct: peerProgram('czmq-remote'), libzmq: peerProgram('remote-libzmq') }
  const layout = { title: 'per second', peers: ['libzmq'], showsCpu: true }
  return tabulate(layout, TRANSPORT_ROWS, (row, title) => compareRates(listStarters(all, title), row))
}

async function measureOverloads(): Promise<string> {
  const jobs = mapValues(await encrypt(ownContestants()), (program) => async () => {
    const server = start(program, 'serve', ANY_PORT)
    const outcome = await readOutput(
      program,
      'overload',
      await server.line(),
      settings.smoke ? 300 : OVERLOAD_CALLS,
    )
    await server.stop()
    return JSON.parse(outcome) as Sample
  })
  const columns = { share: `completed within ${DEADLINE_MS} ms, % of the capacity`, memory: 'peak MiB' }
  return listContestants(
    { title: `at ${OVERLOAD_FACTOR} times the capacity`, columns },
    await compareJobs(jobs),
  )
}

async function measureCosts(): Promise<string> {
  const all = {
    ...transportContestants(),
    '`node:net` alone': peerProgram('node-net'),
    ...libraryContestants(),
  }
  const tables: string[] = []
  for (const [title, row] of selectRows(COST_ROWS))
    tables.push(await compareCosts(title, listStarters(all, title), row))
  return tables.join('\n\n')
}

installPeers(import.meta.dirname)
await runCommand({
  page: 'benchmark/remote/README.md',
  benchmarks: {
    encrypted: async () => measureRows(await encrypt(libraryContestants()), MAIN_ROWS),
    'encrypted-loads': async () => measureRows(await encrypt(libraryContestants()), LOAD_ROWS),
    plain: () => measureRows(libraryContestants(), CALL_ROWS),
    transports: measureTransports,
    overload: measureOverloads,
    'encrypted-all': async () =>
      measureRows(await encrypt({ ...transportContestants(), ...libraryContestants() }), ALL_ROWS),
    'plain-all': () => measureRows({ ...transportContestants(), ...libraryContestants() }, ALL_ROWS),
    costs: measureCosts,
    pyro: comparePyro,
  },
  describePeers: () => ['@grpc/grpc-js', 'capnweb'].map((name) => describePackage(import.meta.dirname, name)),
})
