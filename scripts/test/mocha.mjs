// Runs mocha in a process of its own and counts, even when native code takes that process down.

import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { compile, ROOT } from './compile.mjs'
import { configuration, jobsOf, testFiles } from './files.mjs'
import { judge, SILENCE } from './judge.mjs'
import { describeThreads, lowerPriority } from './processes.mjs'

/** @typedef {import('./reporter.cjs').Report} Report */
/** @typedef {import('./judge.mjs').Result} Result */
/** @typedef {import('./judge.mjs').Ending} Ending */
/** @typedef {import('./files.mjs').Job} Job */

/** Compiled tests: in the repository, so that packages are found from there. */
const FOLDER = join(ROOT, 'build/tests')
const LOADER = pathToFileURL(join(import.meta.dirname, 'loader.mjs')).href
const HOOKS = join(ROOT, 'test/helpers/hooks.ts')
/** More would make tests of timeouts wait for each other. Tests wait for a third of their time, which a third process uses. */
const PROCESSES = 3
const slowestShown = 10
/** @type {Result} */
const nothing = { passed: 0, failed: 0, skipped: 0, failures: [], problems: [], times: {} }

/**
 * @param {string[]} args test files and options for mocha; without files those of the extent are run, in several processes at once
 * @param {import('./files.mjs').Extent} [extent]
 * @returns {Promise<Result>}
 */
export async function runMocha(args, extent = 'all') {
  const missing = args.filter((arg) => arg.endsWith('.test.ts') && !existsSync(arg))
  if (missing.length > 0) {
    const problems = missing.map((file) => `mocha: there is no ${file}`)
    return { ...nothing, failed: problems.length, problems }
  }
  const given = args.filter(isTestFile)
  const options = args.filter((arg) => !isTestFile(arg))
  return given.length > 0
    ? runGroup({ files: given }, options, 'inherit')
    : runInGroups(testFiles(extent), options)
}

/**
 * Runs test files in several processes at once.
 *
 * @param {string[]} all
 * @param {string[]} options for mocha
 * @returns {Promise<Result>}
 */
export async function runInGroups(all, options) {
  const jobs = jobsOf(all)
  if (jobs.length === 0) return { ...nothing, failed: 1, problems: ['mocha: there are no tests'] }
  const results = await inTurn(jobs, Math.min(PROCESSES, availableParallelism() + 1), (job) =>
    runGroup(job, options, 'pipe'),
  )
  const result = results.reduce(sum, nothing)
  console.log(slowest(result.times))
  return result
}

/** @param {string} arg */
function isTestFile(arg) {
  return arg.endsWith('.ts') && existsSync(arg)
}

/**
 * Where the time goes, for those who want less of it.
 *
 * @param {Record<string, number>} times milliseconds by file
 */
function slowest(times) {
  const longest = Object.entries(times).sort(([, one], [, other]) => other - one)
  const lines = longest.slice(0, slowestShown).map(([file, time]) => `${(time / 1000).toFixed(1)} s  ${file}`)
  return ['slowest files:', ...lines].join('\n  ')
}

/**
 * Works on all items, some at once, and answers the results in the order of the items.
 *
 * @template Item, Answer
 * @param {Item[]} items
 * @param {number} atOnce
 * @param {(item: Item) => Promise<Answer>} work
 * @returns {Promise<Answer[]>}
 */
async function inTurn(items, atOnce, work) {
  /** @type {Answer[]} */
  const answers = []
  let next = 0
  const worker = async () => {
    while (next < items.length) {
      const index = next++
      answers[index] = await work(/** @type {Item} */ (items[index]))
    }
  }
  await Promise.all(Array.from({ length: atOnce }, worker))
  return answers
}

/**
 * @param {Result} one
 * @param {Result} other
 * @returns {Result}
 */
function sum(one, other) {
  return {
    passed: one.passed + other.passed,
    failed: one.failed + other.failed,
    skipped: one.skipped + other.skipped,
    failures: [...one.failures, ...other.failures],
    problems: [...one.problems, ...other.problems],
    times: { ...one.times, ...other.times },
  }
}

/**
 * @param {Job} job
 * @param {string[]} options
 * @param {'inherit' | 'pipe'} output what is piped is shown when the group is done, so that groups do not mix
 * @returns {Promise<Result>}
 */
async function runGroup({ files, nice }, options, output) {
  mkdirSync(FOLDER, { recursive: true })
  const folder = mkdtempSync(join(FOLDER, 'run-'))
  try {
    const tests = await loadable(files, folder)
    const reportFile = join(folder, 'report.jsonl')
    const ending = await runToEnd(commandLine(tests, options), reportFile, { output, nice })
    const result = judge(ending, readReport(reportFile))
    return { ...result, times: withSources(result.times, tests.sources) }
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    return { ...nothing, failed: 1, problems: [`mocha: ${files.join(', ')} cannot be compiled: ${reason}`] }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** @typedef {{ hooks: string, files: string[], loader: string[], sources: Map<string, string> }} Tests */

/**
 * The tests as plain Node loads them: with tsx, a process would need four seconds of processor time before its first test. But what
 * measures the coverage has to see the sources. Modules and engines that tests load while they run are still TypeScript.
 *
 * @param {string[]} files
 * @param {string} folder for what is compiled
 * @returns {Promise<Tests>}
 */
async function loadable(files, folder) {
  if (process.env.NODE_V8_COVERAGE)
    return { hooks: HOOKS, files, loader: ['--import=tsx'], sources: new Map() }
  const entryPoints = [HOOKS, ...files.map((file) => resolve(file))]
  const { outputs } = await compile({ entryPoints, outbase: ROOT, outdir: folder, splitting: true })
  const [hooks = '', ...compiled] = entryPoints.map((entry) => outputs.get(entry) ?? '')
  const sources = new Map(compiled.map((file, index) => [file, files[index] ?? '']))
  return { hooks, files: compiled, loader: [`--import=${LOADER}`, '--enable-source-maps'], sources }
}

/**
 * @param {Record<string, number>} times
 * @param {Map<string, string>} sources
 */
function withSources(times, sources) {
  return Object.fromEntries(
    Object.entries(times).map(([file, time]) => [sources.get(file) ?? relative(ROOT, file), time]),
  )
}

/**
 * Once more at the end of all output: thousands of lines above, nobody finds them.
 *
 * @param {Result} result
 */
export function showFailures({ failures, problems }) {
  for (const failure of failures) console.log(`\nfailed: ${failure}\n`)
  for (const problem of problems) console.error(problem)
}

/** @param {{ passed: number, failed: number, skipped: number }} counts */
export function summaryLine({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`
}

/**
 * The options of .mocharc.json, given on the command line: mocha itself would add the files named
 * by the caller to those of the configuration, and would run the tests in a grandchild.
 *
 * @param {Tests} tests
 * @param {string[]} given
 * @returns {string[]}
 */
function commandLine({ hooks, files, loader }, given) {
  const { timeout } = configuration()
  return [
    ...loader,
    '--expose-gc',
    'node_modules/mocha/bin/mocha.js',
    '--no-config',
    '--fail-zero',
    `--timeout=${timeout}`,
    `--require=${hooks}`,
    ...['--reporter', 'scripts/test/reporter.cjs'],
    ...given,
    ...files,
  ]
}

/**
 * @param {string[]} command
 * @param {string} reportFile
 * @param {{ output: 'inherit' | 'pipe', nice: number | undefined }} options
 * @returns {Promise<Ending>}
 */
function runToEnd(command, reportFile, { output, nice }) {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, CZMQ_TEST_REPORT: reportFile }
    const child = spawn(process.execPath, command, { stdio: ['inherit', output, output], env })
    lowerPriority(child, nice)
    /** @type {Buffer[]} */
    const written = []
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => written.push(chunk))
    let silent = false
    const watch = setInterval(() => {
      silent = isSilent(reportFile)
      if (!silent) return
      written.push(Buffer.from(describeThreads(child)))
      child.kill('SIGKILL')
    }, 1000)
    child.on('error', reject)
    child.on('close', (status, signal) => {
      clearInterval(watch)
      process.stdout.write(Buffer.concat(written))
      resolve({ status, signal, silent })
    })
  })
}

/** @param {string} reportFile written whenever a test begins or ends */
function isSilent(reportFile) {
  return existsSync(reportFile) && Date.now() - statSync(reportFile).mtimeMs > SILENCE
}

/**
 * @param {string} reportFile
 * @returns {Report}
 */
export function readReport(reportFile) {
  const empty = { passed: 0, failed: 0, skipped: 0, running: null, ended: false, failures: [], times: {} }
  // A last line without its end is incomplete
  const lines = existsSync(reportFile) ? readFileSync(reportFile, 'utf8').split('\n').slice(0, -1) : []
  return lines.reduce((report, line) => Object.assign(report, JSON.parse(line)), empty)
}
