// The table of @czmq/remote: `npm run benchmark:remote -- [MEASUREMENT…] [--runs N] [--only CONTESTANT,…]`.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { keepAwake } from '../keep-awake.ts'
import { median, type Program, start, table, whole } from '../measure.ts'
import { preferNativePackage } from '../native-package.ts'
import { judged, type Rates } from './goals.ts'
import { type Measurement, measurements, warmUp } from './measurements.ts'
import { processorTime } from './processor-time.ts'
import { comparePyro } from './pyro.ts'

/** By the names of their files. `remote-libzmq` runs only if `--only` names it. */
const CONTESTANTS: Record<string, string> = {
  raw: 'sockets alone',
  'czmq-remote': '@czmq/remote',
  'remote-libzmq': '@czmq/remote on libzmq',
  grpc: 'gRPC',
  capnweb: "Cap'n Web",
}

/** Those that are slower do so much less, so that all of them take about the same time. */
const SHARES: Record<string, number> = { grpc: 0.25, capnweb: 0.25 }

/** The load is up to 4 while only this runs. */
const BUSY = 6

interface Sample {
  /** Units a second; null where a contestant has no such thing. */
  rate: number | null
  /** Microseconds of processor time a unit: of the client, and of the server. */
  client: number
  server: number
}

/** Other packages are for this alone, so they are installed here. */
function install(): void {
  if (existsSync(join(import.meta.dirname, 'node_modules/capnweb'))) return
  const args = ['ci', '--no-audit', '--no-fund', '--ignore-scripts']
  execFileSync('npm', args, { cwd: import.meta.dirname, stdio: 'inherit' })
}

function peer(...args: string[]): Program {
  return {
    command: process.execPath,
    args: ['--import', import.meta.resolve('tsx'), join(import.meta.dirname, 'peer.ts'), ...args],
  }
}

const folder = mkdtempSync(join(tmpdir(), 'czmq-benchmark-'))
let endpoints = 0

async function sample(contestant: string, name: string, measurement: Measurement): Promise<Sample> {
  const { transport } = measurement
  const count = measurement.count * (SHARES[contestant] ?? 1)
  const local = transport === 'tcp' ? 'tcp://127.0.0.1:*' : `ipc://${folder}/${endpoints++}`
  const server = start(peer(contestant, 'serve', local))
  const [pid = '', address = ''] = (await server.line()).split(' ')
  const before = processorTime(pid)
  const client = start(peer(contestant, name, address, String(count)))
  const [time, processor] = JSON.parse(await client.line()) as [number | null, number]
  const after = processorTime(pid)
  await client.ended
  server.finish()
  await server.ended
  const units = count + warmUp(count)
  return {
    rate: time === null ? null : count / time,
    client: processor / units,
    server: (after - before) / units,
  }
}

function middle(samples: Sample[], value: (sample: Sample) => number | null): number | null {
  const values = samples.map(value).filter((each) => each !== null)
  return values.length === 0 ? null : median(values)
}

function shown(value: number | null, to: number | null): string {
  if (value === null) return '—'
  return to === null || value === to ? whole(value) : `${whole(value)} (${(value / to).toFixed(2)})`
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { runs: { type: 'string', default: '5' }, only: { type: 'string' } },
  })
  preferNativePackage()
  const names = positionals.length > 0 ? positionals : [...Object.keys(measurements), 'pyro']
  const others = names.filter((each) => each !== 'pyro')
  if (others.length > 0) await compare(others, values)
  if (names.includes('pyro')) await comparePyro(Number(values.runs))
}

async function compare(names: string[], values: { runs: string; only?: string }): Promise<void> {
  install()
  const contestants = Object.keys(CONTESTANTS).filter(
    (each) => values.only?.split(',').includes(each) ?? each !== 'remote-libzmq',
  )
  const samples = new Map<string, Sample[]>()
  for (let run = 0; run < Number(values.runs); run++) {
    for (const name of names) {
      const measurement = measurements[name]
      if (!measurement)
        throw new Error(`there is no ${name}; there are ${Object.keys(measurements).join(', ')}, pyro`)
      for (const each of contestants) {
        const key = `${name} ${each}`
        const rest = measurement.sleeps ? keepAwake() : () => {}
        try {
          samples.set(key, [...(samples.get(key) ?? []), await sample(each, name, measurement)])
        } finally {
          rest()
        }
      }
    }
  }
  print(names, contestants, samples)
}

function print(names: string[], contestants: string[], samples: Map<string, Sample[]>): void {
  const of = (name: string, each: string): Sample[] => samples.get(`${name} ${each}`) ?? []
  const scale = (name: string): number => (measurements[name]?.unit === 'MB/s' ? 1.048_576 : 1)
  const rates: Rates = (name, each) =>
    of(name, each).flatMap((one) => (one.rate === null ? [] : [one.rate * scale(name)]))
  const rate = (name: string, each: string): number | null => {
    const values = rates(name, each)
    return values.length === 0 ? null : median(values)
  }
  const titles = contestants.map((each) => CONTESTANTS[each] ?? each)
  const lines = names.map((name) => [
    `${measurements[name]?.title}, ${measurements[name]?.unit}`,
    ...contestants.map((each) => shown(rate(name, each), rate(name, 'czmq-remote'))),
  ])
  console.log(
    `load ${loadavg()
      .map((each) => each.toFixed(1))
      .join(' ')}, Node ${process.version}\n`,
  )
  console.log(table(['in brackets: ÷ @czmq/remote', ...titles], lines))
  const times = names.map((name) => [
    measurements[name]?.title ?? '',
    ...contestants.map((each) => {
      const [client, server] = [
        middle(of(name, each), (one) => one.client),
        middle(of(name, each), (one) => one.server),
      ]
      return rate(name, each) === null ? '—' : `${client?.toFixed(1)} + ${server?.toFixed(1)}`
    }),
  ])
  console.log(`\n${table(['microseconds of processor time a unit, client + server', ...titles], times)}`)
  console.log(`\n${table(['goal', '@czmq/remote', ''], judged(rates))}`)
  if ((loadavg()[0] ?? 0) > BUSY)
    console.log('\nThe machine is busy with other things: only processor time says much.')
}

try {
  await main()
} finally {
  rmSync(folder, { recursive: true, force: true })
}
