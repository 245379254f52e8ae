// `npm test -- coverage`: runs tests on the unbundled sources, writes a report to coverage/, and prints the share of
// covered lines for each package.
//
//   npm test -- coverage [test files and options for mocha]
//
// Without arguments, it runs the suites quick and heavy.

import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import { ROOT } from './compile.mjs'

/** @typedef {{ covered: number, total: number }} Lines */

const REPORT_FOLDER = join(ROOT, 'coverage')
/** The folder in which c8 expects the counts of V8. */
const COUNTS_FOLDER = join(REPORT_FOLDER, 'tmp')
/** Matches the counts of a source file. */
const SOURCE_COUNTS = /"url":"file:[^"]*\/src\/[^"]*\.ts"/
/** Matches the counts of a process in which loader.mjs has replaced each source file with a bundle. */
const LOADER_COUNTS = /"url":"file:[^"]*\/scripts\/test\/loader\.mjs"/

process.exitCode = main(process.argv.slice(2))

/** @param {string[]} args */
function main(args) {
  rmSync(REPORT_FOLDER, { recursive: true, force: true })
  const runs = args.length > 0 ? [args] : [['quick', '--no-checks'], ['heavy']]
  const results = runs.map(runTests)
  if (!runNode(['node_modules/c8/bin/c8.js', 'report'])) return 1
  rmSync(COUNTS_FOLDER, { recursive: true, force: true })
  printTotals(sumByPackage())
  return results.every(Boolean) ? 0 : 1
}

/**
 * @param {string[]} args for scripts/test.mjs
 * @returns {boolean} whether the tests have passed
 */
function runTests(args) {
  const hasPassed = runNode(['scripts/test.mjs', ...args], { NODE_V8_COVERAGE: COUNTS_FOLDER })
  removeCountsOfBundles()
  return hasPassed
}

/** Most child processes run only bundles. c8 would spend minutes on their counts, and then ignore them. */
function removeCountsOfBundles() {
  if (!existsSync(COUNTS_FOLDER)) return
  for (const name of readdirSync(COUNTS_FOLDER)) {
    const file = join(COUNTS_FOLDER, name)
    const counts = readFileSync(file, 'latin1')
    if (!SOURCE_COUNTS.test(counts) || LOADER_COUNTS.test(counts)) rmSync(file)
  }
}

/**
 * @param {string[]} args
 * @param {NodeJS.ProcessEnv} [variables]
 * @returns {boolean} whether the process has succeeded
 */
function runNode(args, variables) {
  const env = { ...process.env, ...variables }
  return spawnSync(process.execPath, args, { cwd: ROOT, env, stdio: 'inherit' }).status === 0
}

/** @returns {Map<string, Lines>} by the name of the package */
function sumByPackage() {
  /** @type {Record<string, { lines: Lines }>} */
  const { total: _, ...files } = JSON.parse(
    readFileSync(join(REPORT_FOLDER, 'coverage-summary.json'), 'utf8'),
  )
  const sums = new Map([['czmq', { covered: 0, total: 0 }]])
  for (const [file, { lines }] of Object.entries(files)) {
    const [top, folder] = relative(ROOT, file).split(sep)
    const name = top === 'packages' ? `@czmq/${folder}` : 'czmq'
    const { covered = 0, total = 0 } = sums.get(name) ?? {}
    sums.set(name, { covered: covered + lines.covered, total: total + lines.total })
  }
  return sums
}

/** @param {Map<string, Lines>} sums */
function printTotals(sums) {
  console.log('\nCovered lines (details in coverage/index.html):')
  for (const [name, { covered, total }] of sums) {
    const share = ((100 * covered) / total).toFixed(1)
    console.log(`  ${name.padEnd(13)} ${share.padStart(5)}%  ${covered} of ${total}`)
  }
}
