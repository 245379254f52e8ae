/**
 * Runs the named benchmarks, or all of them, and prints their tables.
 *
 * `npm run benchmark [-- NAME… --runs N --base CHECKOUT --without CONTESTANT]`
 *
 * `npm run benchmark -- --chart` draws docs/guide/benchmark.svg from the results in README.md.
 */
import { cpus, loadavg } from 'node:os'
import { parseArgs } from 'node:util'
import { library, zmq, zsys } from 'czmq'
import { agents } from './agents.ts'
import { calls } from './calls.ts'
import { channels } from './channels.ts'
import { writeChart } from './chart.ts'
import { select } from './contestants.ts'
import { costs } from './costs.ts'
import { flood } from './flood.ts'
import { frames } from './frames.ts'
import { importTime } from './import-time.ts'
import { preferNativePackage } from './native-package.ts'
import { inproc } from './one-thread.ts'
import { ordinary, warmUp } from './ordinary/index.ts'
import { packageStart } from './package-start.ts'
import { publish } from './publish.ts'
import { manySockets, roundTrip } from './requests.ts'
import { curve, handshakes } from './security.ts'
import { strings } from './strings.ts'
import { bothEnds, multipart, receiving, sending, v5 } from './throughput.ts'

const suites: Record<string, (runs: number) => Promise<string> | string> = {
  ordinary,
  'warm-up': warmUp,
  'both-ends': bothEnds,
  receiving,
  sending,
  inproc,
  multipart,
  v5,
  publish,
  'round-trip': roundTrip,
  'many-sockets': manySockets,
  flood,
  handshakes,
  curve,
  agents,
  strings,
  frames,
  calls,
  channels,
  import: importTime,
  packages: packageStart,
  costs,
}

const { values, positionals } = parseArgs({
  options: {
    runs: { type: 'string', default: '5' },
    chart: { type: 'boolean', default: false },
    base: { type: 'string' },
    without: { type: 'string', multiple: true },
  },
  allowPositionals: true,
})
if (values.chart) {
  writeChart()
  process.exit(0)
}
const names = positionals.length ? positionals : Object.keys(suites)
const unknown = names.find((each) => !Object.hasOwn(suites, each))
if (unknown !== undefined || !(Number(values.runs) > 0)) {
  console.error(
    `usage: npm run benchmark [-- ${Object.keys(suites).join(' ')}] [--runs N] [--base CHECKOUT] [--without CONTESTANT]`,
  )
  process.exit(2)
}
select(values)
preferNativePackage()
const version = (parts: { major: number; minor: number; patch: number }) =>
  `${parts.major}.${parts.minor}.${parts.patch}`
console.log(
  `Node ${process.version}, libczmq ${version(zsys.version())}, libzmq ${version(zmq.version())}, ${cpus().length} cores, load ${loadavg()[0]?.toFixed(1)}; medians of ${values.runs} runs`,
)
console.log(`czmq uses ${library.path}`)
for (const name of names) console.log(`\n${await suites[name]?.(Number(values.runs))}`)
