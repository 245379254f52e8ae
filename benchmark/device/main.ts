// Benchmarks @czmq/device against netmiko, with the same simulated router:
// `npm run benchmark:device -- [--runs N] [--backup] [--files] [--base CHECKOUT]`.

import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { availableParallelism, loadavg } from 'node:os'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { parseArgs } from 'node:util'
import { formatInteger, formatTable, median } from '../measure.ts'
import { measureTransfers } from './transfer.ts'

/** The elapsed time and the CPU time in milliseconds, and the peak memory in MiB. */
type Sample = readonly [time: number, processor: number, memory: number]
type Client = 'device' | 'netmiko' | 'base'

interface Row {
  readonly title: string
  readonly job: string
  /**
   * The number of devices or commands. netmiko runs fewer commands because it is slow; times are per command.
   */
  readonly counts: Readonly<Record<Client, number>>
  readonly value: 0 | 1
}

const ALL_DEVICES = { device: 300, netmiko: 300, base: 300 }
const ONE_DEVICE = { device: 1, netmiko: 1, base: 1 }
const ROWS: readonly Row[] = [
  { title: '300 devices: login, enable, a command', job: 'many', counts: ALL_DEVICES, value: 0 },
  { title: 'the same, CPU time', job: 'many', counts: ALL_DEVICES, value: 1 },
  { title: '300 devices: two backups', job: 'backup', counts: ALL_DEVICES, value: 0 },
  { title: 'the same, CPU time', job: 'backup', counts: ALL_DEVICES, value: 1 },
  { title: 'login, enable and a command, one device', job: 'many', counts: ONE_DEVICE, value: 0 },
  {
    title: 'a command in an open session',
    job: 'commands',
    counts: { device: 50, netmiko: 5, base: 50 },
    value: 0,
  },
]
const CLIENTS: Readonly<Record<Client, readonly [string, string]>> = {
  device: [process.execPath, 'client.mjs'],
  base: [process.execPath, 'client.mjs'],
  // The system's Python has Debian's python3-netmiko
  netmiko: ['/usr/bin/python3', 'netmiko_client.py'],
}

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '3' },
    backup: { type: 'boolean' },
    files: { type: 'boolean' },
    base: { type: 'string' },
    'without-netmiko': { type: 'boolean' },
  },
})
/** The clients that @czmq/device is compared with. */
const OTHER_CLIENTS: readonly Client[] = [
  ...(values['without-netmiko'] ? [] : ['netmiko' as const]),
  ...(values.base ? ['base' as const] : []),
]

function run(client: Client, job: string, port: number, count: number): Sample {
  const env = { ...process.env, CZMQ_DEVICE_CHECKOUT: client === 'base' ? resolve(values.base ?? '') : '' }
  const [command, file] = CLIENTS[client]
  const args = [join(import.meta.dirname, file), job, String(port), String(count)]
  return JSON.parse(execFileSync(command, args, { encoding: 'utf8', env, timeout: 300_000 })) as Sample
}

async function startRouter(): Promise<{ child: ChildProcess; port: number }> {
  const child = spawn(process.execPath, ['--import', 'tsx', join(import.meta.dirname, 'router.ts')], {
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  const [port] = (await once(createInterface({ input: child.stdout }), 'line')) as [string]
  return { child, port: Number(port) }
}

/** Runs each job with all clients in turn, and caches the samples, because rows can share a job. */
class Measurements {
  readonly #done = new Map<string, Record<Client, Sample[]>>()
  readonly #port: number
  readonly #runs: number

  constructor(port: number, runs: number) {
    this.#port = port
    this.#runs = runs
  }

  /** Returns a client's median, for all devices together or for one command. */
  median({ job, counts, value }: Row, client: Client): number {
    const name = `${job} ${counts.device}`
    const samples = this.#done.get(name) ?? this.#measure(job, counts)
    this.#done.set(name, samples)
    return median(samples[client].map((each) => each[value] / (job === 'commands' ? counts[client] : 1)))
  }

  #measure(job: string, counts: Row['counts']): Record<Client, Sample[]> {
    const samples: Record<Client, Sample[]> = { device: [], netmiko: [], base: [] }
    for (let each = 0; each < this.#runs; each++)
      for (const client of ['device', ...OTHER_CLIENTS] as const)
        samples[client].push(run(client, job, this.#port, counts[client]))
    return samples
  }
}

function formatRow(row: Row, measurements: Measurements): string[] {
  const own = measurements.median(row, 'device')
  const others = OTHER_CLIENTS.map((client) => measurements.median(row, client))
  return [
    row.title,
    `${formatInteger(own)} ms`,
    ...others.flatMap((other) => [`${formatInteger(other)} ms`, (other / Math.max(own, 1)).toFixed(2)]),
  ]
}

async function main(): Promise<void> {
  if (values.files) return console.log(await measureTransfers(Number(values.runs)))
  const { child, port } = await startRouter()
  try {
    const measurements = new Measurements(port, Number(values.runs))
    // The base may predate the backup command
    const hasBackup = !values.base || existsSync(join(values.base, 'packages/device/src/cli/backup.ts'))
    const lines = ROWS.filter(({ job }) => (job === 'backup' ? hasBackup : !values.backup)).map((row) =>
      formatRow(row, measurements),
    )
    const load = loadavg()[0]?.toFixed(1)
    console.log(`${availableParallelism()} cores, load ${load}, medians of ${values.runs} runs`)
    console.log(
      formatTable(
        ['measurement', '@czmq/device', ...OTHER_CLIENTS.flatMap((name) => [name, 'times as fast'])],
        lines,
      ),
    )
    if (values.backup || values.base) return
    const [, , memory] = run('device', 'sessions', port, 300)
    console.log(`300 sessions at once: ${memory} MiB, the whole process`)
    const [ten, hundred] = [run('device', 'output', port, 10), run('device', 'output', port, 100)]
    const longer = (hundred[0] / ten[0]).toFixed(1)
    console.log(
      `An output of 100 MiB takes ${longer} times as long as one of 10 MiB, and ${hundred[2]} MiB of memory`,
    )
  } finally {
    child.kill()
  }
  console.log(await measureTransfers(Number(values.runs)))
}

await main()
