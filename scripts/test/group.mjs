// Runs test files in one mocha process, and kills it if a test blocks.

import { spawn } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { isBuilt } from '../compile/build.mjs'
import { compilerVariables } from '../setup/library.mjs'
import { thisMachine } from '../setup/machine.mjs'
import { compile, ROOT } from './compile.mjs'
import { readMochaConfig } from './files.mjs'
import { addResults, EMPTY_RESULT, evaluateRun } from './judge.mjs'
import { excerptOutput, printLine } from './output.mjs'
import { describeThreads, lowerPriority } from './processes.mjs'
import { followReport } from './report.mjs'

/** @typedef {import('./judge.mjs').Result} Result */
/** @typedef {{ hooks: string[], files: string[], nodeOptions: string[] }} Tests */

/**
 * @typedef {object} Settings
 * @property {string[]} options for mocha
 * @property {import('./output.mjs').Progress} [progress] without it, mocha writes directly to stdout
 * @property {boolean} [verbose] whether mocha's output is printed when the process has exited
 */

/** The folder for compiled tests. It is inside the repository, so that they find its packages. */
const COMPILED_TESTS_FOLDER = join(ROOT, 'build/tests')
const SETUP = join(import.meta.dirname, 'mocha-setup.mjs')
const HOOKS = join(ROOT, 'test/helpers/hooks.ts')
const CHECK_INTERVAL_MS = 2000
/**
 * How long after a test's timeout its process is killed. Mocha itself cannot time out a test that blocks the
 * event loop.
 */
const KILL_DELAY_MS = 5000
/** The time limit outside tests and hooks, mainly for loading the files on a busy machine. */
const LOAD_TIMEOUT_MS = 180_000

/**
 * Whether dist is up to date. With `--no-build` it may be stale, and tests then compile the sources for their
 * child processes.
 *
 * @type {boolean | undefined}
 */
let isDistCurrent

/**
 * Runs a group of files. If the process dies or mocha aborts in one file, the remaining files run in a new
 * process.
 *
 * @param {import('./files.mjs').Job} job
 * @param {Settings} settings
 * @returns {Promise<Result>}
 */
export async function runGroup(job, settings) {
  const { result, remaining } = await runProcess(job, settings)
  if (remaining.length === 0) return result
  return addResults(result, await runGroup({ ...job, files: remaining }, settings))
}

/**
 * @param {import('./files.mjs').Job} job
 * @param {Settings} settings
 * @returns {Promise<{ result: Result, remaining: string[] }>}
 */
async function runProcess({ files, nice }, settings) {
  mkdirSync(COMPILED_TESTS_FOLDER, { recursive: true })
  const folder = mkdtempSync(join(COMPILED_TESTS_FOLDER, 'run-'))
  try {
    const tests = await compileTests(files, folder)
    const reportFile = join(folder, 'report.jsonl')
    const command = buildCommandLine(tests, settings.options)
    const readReport = followReport(reportFile)
    const { ending, output } = await spawnMocha(command, reportFile, readReport, { ...settings, nice })
    const report = readReport()
    settings.progress?.update(reportFile, report)
    const result = evaluateRun(ending, report)
    if (settings.verbose) printLine(output)
    else if (result.problems.length > 0 && output !== '') printLine(excerptOutput(output))
    const sourceOf = (/** @type {string} */ file) => files[tests.files.indexOf(file)] ?? relative(ROOT, file)
    const times = Object.fromEntries(Object.entries(result.times).map(([file, ms]) => [sourceOf(file), ms]))
    if (report.file === undefined && !report.ended && files.length > 1)
      result.problems.push(`mocha: these files did not run: ${files.join(', ')}`)
    const current = report.ended && !report.aborted ? -1 : tests.files.indexOf(report.file ?? '')
    return { result: { ...result, times }, remaining: current === -1 ? [] : files.slice(current + 1) }
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    const problems = [`mocha: ${files.join(', ')} cannot be compiled: ${reason}`]
    return { result: { ...EMPTY_RESULT, failed: 1, problems }, remaining: [] }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * Bundles the tests for plain Node, because with tsx a process needs four seconds of CPU time before its
 * first test. Coverage runs are not bundled, because coverage is measured on the sources. Modules that tests
 * import at run time are still TypeScript, and need loader.mjs.
 *
 * @param {string[]} files
 * @param {string} folder for the bundles
 * @returns {Promise<Tests>}
 */
async function compileTests(files, folder) {
  const paths = files.map((file) => resolve(file))
  // With all of tsx, mocha would load the tests as CommonJS, and so break the functions that they send to engines
  if (process.env.NODE_V8_COVERAGE) return { hooks: [HOOKS], files: paths, nodeOptions: ['--import=tsx/esm'] }
  const entryPoints = [HOOKS, ...paths]
  const { outputs } = await compile({ entryPoints, outbase: ROOT, outdir: folder, splitting: true })
  const [hooks = '', ...compiled] = entryPoints.map((entry) => outputs.get(entry) ?? '')
  return { hooks: [SETUP, hooks], files: compiled, nodeOptions: ['--enable-source-maps'] }
}

/**
 * Returns the arguments for Node that run mocha. The options of .mocharc.json are passed explicitly. If mocha
 * read that file itself, it would run the tests in a further child process.
 *
 * @param {Tests} tests
 * @param {string[]} options
 * @returns {string[]}
 */
function buildCommandLine({ hooks, files, nodeOptions }, options) {
  const hasTimeout = options.some((option) => /^(--timeouts?|-t)(=|$)/.test(option))
  return [
    ...nodeOptions,
    '--expose-gc',
    'node_modules/mocha/bin/mocha.js',
    '--no-config',
    ...(hasTimeout ? [] : [`--timeout=${readMochaConfig().timeout}`]),
    ...hooks.map((file) => `--require=${file}`),
    ...['--reporter', 'scripts/test/reporter.cjs'],
    ...options,
    ...files,
  ]
}

/**
 * @param {string[]} command
 * @param {string} reportFile
 * @param {ReturnType<typeof followReport>} readReport
 * @param {Settings & { nice: number | undefined }} settings
 * @returns {Promise<{ ending: import('./judge.mjs').Ending, output: string }>}
 */
function spawnMocha(command, reportFile, readReport, { progress, nice }) {
  return new Promise((resolve, reject) => {
    isDistCurrent ??= isBuilt(thisMachine(), 'czmq')
    const env = {
      ...process.env,
      ...compilerVariables(thisMachine()),
      CZMQ_TEST_REPORT: reportFile,
      CZMQ_TEST_BUILT: String(isDistCurrent),
    }
    const target = progress ? 'pipe' : 'inherit'
    const child = spawn(process.execPath, command, { stdio: ['inherit', target, target], env })
    lowerPriority(child, nice)
    const startedAt = Date.now()
    /** @type {Buffer[]} */
    const chunks = []
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => chunks.push(chunk))
    /** @type {{ killedAfter?: number }} */
    const hang = {}
    const timer = setInterval(() => {
      const changedAt = existsSync(reportFile) ? statSync(reportFile).mtimeMs : startedAt
      const report = readReport()
      progress?.update(reportFile, report)
      const timeout = (report.running === null ? undefined : report.timeout) ?? LOAD_TIMEOUT_MS
      if (timeout === 0 || Date.now() - changedAt < timeout + KILL_DELAY_MS) return
      hang.killedAfter = timeout
      chunks.push(Buffer.from(describeThreads(child)))
      child.kill('SIGKILL')
    }, CHECK_INTERVAL_MS)
    child.on('error', reject)
    child.on('exit', () => {
      clearInterval(timer)
      // Processes that the tests left behind may keep the pipes open
      setTimeout(() => [child.stdout, child.stderr].map((pipe) => pipe?.destroy()), KILL_DELAY_MS).unref()
    })
    child.on('close', (status, signal) => {
      resolve({ ending: { status, signal, ...hang }, output: Buffer.concat(chunks).toString() })
    })
  })
}
