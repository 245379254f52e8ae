// Benchmarks @czmq/remote:
// `npm run benchmark:remote -- [MEASUREMENT…] [--runs N] [--only CONTESTANT,…] [--base CHECKOUT]`.
import { mkdtempSync, rmSync } from 'node:fs'
import { loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { keepAwake } from '../keep-awake.ts'
import { formatInteger, formatTable, installPeers, median, type Program, start } from '../measure.ts'
import { findNativeFile, preferNativePackage } from '../native-package.ts'
import { BASELINES, contestants, type Entry } from './contestants.ts'
import { readCpuTime } from './cpu-time.ts'
import { type Measurement, measurements, warmUpCount } from './measurements.ts'
import { comparePyro } from './pyro.ts'
import { writeKeys } from './security.ts'

/** A higher load average means that other programs are running. The benchmark alone causes up to 4. */
const MAX_LOAD_AVERAGE = 6

interface Sample {
  /** Operations per second; null if the contestant does not support the operation. */
  rate: number | null
  /** The CPU time per operation in microseconds, in the client and in the server. */
  client: number
  server: number
}

/** Samples, keyed by the names of the measurement and the contestant. */
type Samples = Map<string, Sample[]>

function peerProgram({ file, env }: Entry, ...args: string[]): Program {
  const program = join(import.meta.dirname, 'peer.ts')
  return {
    command: process.execPath,
    args: ['--expose-gc', '--import', import.meta.resolve('tsx'), program, file, ...args],
    env,
  }
}

const folder = mkdtempSync(join(tmpdir(), 'czmq-benchmark-'))
let endpoints = 0

async function sample(contestant: Entry, name: string, measurement: Measurement): Promise<Sample> {
  const { transport } = measurement
  const count = measurement.count * contestant.share
  const local = transport === 'tcp' ? 'tcp://127.0.0.1:*' : `ipc://${folder}/${endpoints++}`
  const server = start(peerProgram(contestant, 'serve', local))
  const [pid = '', address = ''] = (await server.line()).split(' ')
  const before = readCpuTime(pid)
  const client = start(peerProgram(contestant, name, address, String(count)))
  const [time, cpuTime] = JSON.parse(await client.line()) as [number | null, number]
  const after = readCpuTime(pid)
  await client.ended
  server.finish()
  await server.ended
  const units = count + warmUpCount(count)
  return {
    rate: time === null ? null : count / time,
    client: cpuTime / units,
    server: (after - before) / units,
  }
}

function medianOf(samples: Sample[], value: (sample: Sample) => number | null): number | null {
  const values = samples.map(value).filter((each) => each !== null)
  return values.length === 0 ? null : median(values)
}

function formatRate(value: number | null, to: number | null): string {
  if (value === null) return '—'
  return to === null || value === to
    ? formatInteger(value)
    : `${formatInteger(value)} (${(value / to).toFixed(2)})`
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { runs: { type: 'string', default: '5' }, only: { type: 'string' }, base: { type: 'string' } },
  })
  // Both checkouts must use the same kind of library
  if (values.base === undefined || findNativeFile(values.base)) preferNativePackage()
  const names = positionals.length > 0 ? positionals : [...Object.keys(measurements), 'pyro']
  const others = names.filter((each) => each !== 'pyro')
  if (others.length > 0) await compare(others, values)
  if (names.includes('pyro')) await comparePyro(Number(values.runs))
}

async function compare(
  names: string[],
  values: { runs: string; only?: string; base?: string },
): Promise<void> {
  installPeers(import.meta.dirname)
  await writeKeys(folder)
  const all = contestants(folder, values.base)
  const only = values.only?.split(',')
  for (const each of only ?? []) lookUp(all, each)
  const chosen = Object.entries(all).filter(([each, { isOptional }]) => only?.includes(each) ?? !isOptional)
  const samples: Samples = new Map()
  for (let run = 0; run < Number(values.runs); run++) {
    for (const name of names) {
      const measurement = lookUp(measurements, name)
      // Alternate the order, so that no contestant always follows the same one
      for (const [each, entry] of run % 2 === 0 ? chosen : chosen.toReversed()) {
        const key = `${name} ${each}`
        const stopLoops = measurement.keepsCoresAwake ? keepAwake() : () => {}
        const taken = await sample(entry, name, measurement).finally(stopLoops)
        samples.set(key, [...(samples.get(key) ?? []), taken])
      }
    }
  }
  const load = loadavg().map((each) => each.toFixed(1))
  console.log(`load ${load.join(' ')}, Node ${process.version}`)
  print(
    names,
    chosen.filter(([, { isSecure }]) => !isSecure),
    BASELINES.plain,
    samples,
  )
  print(
    names,
    chosen.filter(([, { isSecure }]) => isSecure),
    BASELINES.secure,
    samples,
  )
  if ((loadavg()[0] ?? 0) > MAX_LOAD_AVERAGE)
    console.log('\nThe machine is busy with other work, so only the CPU times are reliable.')
}

function lookUp<Value>(all: Record<string, Value>, name: string): Value {
  const found = all[name]
  if (!found) throw new Error(`Unknown name ${name}. Choose from: ${Object.keys(all).join(', ')}`)
  return found
}

function print(names: string[], columns: [string, Entry][], reference: string, samples: Samples): void {
  if (columns.length === 0) return
  const samplesOf = (name: string, each: string): Sample[] => samples.get(`${name} ${each}`) ?? []
  const scale = (name: string): number => (measurements[name]?.unit === 'MB/s' ? 1.048_576 : 1)
  const rate = (name: string, each: string): number | null =>
    medianOf(samplesOf(name, each), (one) => (one.rate === null ? null : one.rate * scale(name)))
  const time = (name: string, each: string, end: 'client' | 'server'): string | undefined =>
    medianOf(samplesOf(name, each), (one) => one[end])?.toFixed(1)
  const titles = columns.map(([, { title }]) => title)
  const rates = names.map((name) => [
    `${measurements[name]?.title}, ${measurements[name]?.unit}`,
    ...columns.map(([each]) => formatRate(rate(name, each), rate(name, reference))),
  ])
  const times = names.map((name) => [
    measurements[name]?.title ?? '',
    ...columns.map(([each]) =>
      rate(name, each) === null ? '—' : `${time(name, each, 'client')} + ${time(name, each, 'server')}`,
    ),
  ])
  console.log(`\n${formatTable(['in brackets: ÷ @czmq/remote', ...titles], rates)}`)
  console.log(`\n${formatTable(['CPU µs per operation, client + server', ...titles], times)}`)
}

try {
  await main()
} finally {
  rmSync(folder, { recursive: true, force: true })
}
