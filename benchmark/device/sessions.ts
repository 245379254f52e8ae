// Compares @czmq/device with netmiko, on the same simulated router.

import { join } from 'node:path'
import { compareJobs, compareRates, mapValues, type Sample } from '../method/compare.ts'
import {
  createRunner,
  findPythonVersion,
  type Program,
  readOutput,
  start,
  typeScriptProgram,
} from '../method/programs.ts'
import { reportMissing, settings } from '../method/settings.ts'
import { listContestants, tabulate } from '../method/tables.ts'

/** The job name that the client programs accept, and the job's size in devices or MiB. */
type Job = readonly [name: string, count: number]

const PYTHON = process.env.CZMQ_NETMIKO_PYTHON ?? '/usr/bin/python3'
const OWN_CLIENT: Program = { command: process.execPath, args: [join(import.meta.dirname, 'client.mjs')] }
const JOBS: Record<string, Job> = {
  '100 devices: login, enable, a command': ['many', 100],
  '100 devices: two backups': ['backup', 100],
}
const LARGE_JOBS: Record<string, Job> = {
  '300 open sessions': ['sessions', 300],
  'an output of 10 MiB': ['output', 10],
  'an output of 100 MiB': ['output', 100],
}

/** Returns netmiko's name and version, if it is installed. */
export function describeNetmiko(): string[] {
  const version = findPythonVersion(PYTHON, 'netmiko')
  return version ? [`netmiko ${version}`] : []
}

function listClients(): Record<string, Program> {
  const hasNetmiko = describeNetmiko().length > 0
  if (!hasNetmiko) reportMissing('netmiko')
  return {
    '@czmq/device': OWN_CLIENT,
    ...(hasNetmiko && {
      netmiko: { command: PYTHON, args: [join(import.meta.dirname, 'netmiko_client.py')] },
    }),
    ...(settings.base && { base: { ...OWN_CLIENT, env: { CZMQ_DEVICE_CHECKOUT: settings.base } } }),
  }
}

/** Resolves to the port of a router that runs until the benchmark ends. */
function startRouter(): Promise<string> {
  return start(typeScriptProgram(join(import.meta.dirname, 'router.ts'))).line()
}

async function runJob(client: Program, [name, count]: Job, port: string): Promise<Sample> {
  return JSON.parse(await readOutput(client, name, port, settings.smoke ? 2 : count)) as Sample
}

/** Measures whole jobs, each in a new process. */
export async function measureJobs(): Promise<string> {
  const [clients, port] = [listClients(), await startRouter()]
  return tabulate({ title: 'milliseconds', key: 'time', peers: ['netmiko'], showsCpu: true }, JOBS, (job) =>
    compareJobs(mapValues(clients, (client) => () => runJob(client, job, port))),
  )
}

/** Measures sequential commands in an open session. */
export async function measureCommands(): Promise<string> {
  const port = await startRouter()
  const starters = mapValues(
    listClients(),
    (client) => () => createRunner([start(client, 'commands', port, 1)]),
  )
  return tabulate(
    { title: 'commands per second', peers: ['netmiko'] },
    { 'in an open session': { warmUp: 20 } },
    (plan) => compareRates(starters, plan),
  )
}

/** Measures the time and the memory of many sessions and of large outputs. */
export async function measureMemory(): Promise<string> {
  const port = await startRouter()
  return listContestants(
    { title: '@czmq/device', columns: { time: 'milliseconds', memory: 'peak MiB of the process' } },
    await compareJobs(mapValues(LARGE_JOBS, (job) => () => runJob(OWN_CLIENT, job, port))),
  )
}
