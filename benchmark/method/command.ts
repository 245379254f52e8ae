// The command line of all benchmark suites. "Options" in ../README.md describes it.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { publish, updateChart } from '../pages/publish.ts'
import { findResults, readPage } from '../pages/results.ts'
import { describeConditions, describeLibrary, describeSystemLibrary, hasChangedCode } from './conditions.ts'
import { preferNativePackage, usesNativePackage } from './library.ts'
import { stopPrograms } from './programs.ts'
import { settings } from './settings.ts'

/** The benchmarks of one command. */
export interface Suite {
  /** The page with the results, relative to the repository's root. */
  readonly page: string
  /**
   * The functions that each run a benchmark and return its table. The key is the benchmark's name, as used on
   * the command line and in the page's `results` marker.
   */
  readonly benchmarks: Readonly<Record<string, () => Promise<string> | string>>
  /** The benchmarks in which czmq always uses the system's library. */
  readonly withSystemLibrary?: readonly string[]
  /** Returns the names and versions of the peers. */
  describePeers(): string[]
}

const MIN_PUBLISHED_RUNS = 3
const USAGE =
  '[NAME…] [--all] [--runs N] [--row TEXT] [--without TEXT] [--base CHECKOUT] [--smoke] [--publish] [--chart]'
const OPTIONS = {
  all: { type: 'boolean' },
  runs: { type: 'string' },
  row: { type: 'string', multiple: true },
  without: { type: 'string', multiple: true },
  base: { type: 'string' },
  smoke: { type: 'boolean' },
  publish: { type: 'boolean' },
  chart: { type: 'boolean' },
} as const

/** Stores the options in `settings`. Returns the names of the benchmarks to run, or null for `--chart`. */
function parseCommandLine({ page, benchmarks }: Suite): string[] | null {
  const { values, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true })
  const { all, chart, runs = values.smoke ? 1 : settings.runs, base, ...others } = values
  Object.assign(settings, others, { runs: Number(runs) }, base && { base: resolve(base) })
  if (!Number.isInteger(settings.runs) || settings.runs < 1)
    throw new Error('--runs needs a positive integer')
  if (base && !existsSync(resolve(base, 'dist/index.js'))) throw new Error(`${base} is not a built checkout`)
  const published = [...findResults(readPage(page)).keys()]
  const defaults = all ? Object.keys(benchmarks) : published
  const names = positionals.length > 0 ? positionals : defaults
  for (const name of names) {
    if (!Object.hasOwn(benchmarks, name)) throw new Error(`Unknown benchmark: ${name}`)
    if (settings.publish && !published.includes(name)) throw new Error(`${page} has no marker for ${name}`)
  }
  return chart ? null : names
}

function assertPublishable(): void {
  const { smoke, base, row, without, runs } = settings
  if (smoke || base || row || without)
    throw new Error('--publish excludes --smoke, --base, --row and --without')
  if (runs < MIN_PUBLISHED_RUNS) throw new Error(`--publish needs at least ${MIN_PUBLISHED_RUNS} runs`)
  if (!usesNativePackage()) throw new Error('--publish needs the native package: run npm run build:prebuilt')
  if (hasChangedCode()) throw new Error('--publish names the commit, so commit the changed code first')
}

async function runBenchmark(suite: Suite, name: string, peers: string[]): Promise<void> {
  const start = performance.now()
  try {
    const library = suite.withSystemLibrary?.includes(name)
      ? describeSystemLibrary()
      : await describeLibrary()
    const conditions = await describeConditions([library, ...peers])
    const results = `${await suite.benchmarks[name]?.()}\n\n${conditions}`
    console.log(`\n${results}\n`)
    if (settings.publish) publish(suite.page, name, results)
    console.error(`${name} took ${Math.round((performance.now() - start) / 1000)} s`)
  } catch (error) {
    console.error(`${name} has failed:`, error)
    process.exitCode = 1
  } finally {
    stopPrograms()
  }
}

/** Runs the benchmarks that the command line selects. If one fails, the others still run. */
export async function runCommand(suite: Suite): Promise<void> {
  let names: string[] | null
  try {
    names = parseCommandLine(suite)
    preferNativePackage()
    if (settings.publish) assertPublishable()
  } catch (error) {
    console.error(`${String(error)}\nArguments: ${USAGE}\nNames: ${Object.keys(suite.benchmarks).join(' ')}`)
    process.exit(2)
  }
  if (!names) return updateChart()
  process
    .on('exit', stopPrograms)
    .on('SIGINT', () => process.exit(130))
    .on('SIGTERM', () => process.exit(143))
  const peers = suite.describePeers()
  for (const name of names) await runBenchmark(suite, name, peers)
}
