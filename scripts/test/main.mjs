// Runs setup, and then a suite of suites.mjs or the given test files. If mocha runs them, the last line on
// stdout is "N passed, N failed".

import { spawnSync } from 'node:child_process'
import { styleText } from 'node:util'
import { describeFailure, SetupError } from '../setup/machine.mjs'
import { runChecks } from './checks.mjs'
import { namesTests } from './files.mjs'
import { runMocha } from './mocha.mjs'
import { formatSummary, printResult } from './output.mjs'
import { reduceGoGarbageCollection } from './processes.mjs'
import { preferInstalled } from './requirements.mjs'
import { SUITES } from './suites.mjs'

/** @typedef {import('./suites.mjs').Suite} Suite */

const USAGE = `npm test -- [SUITE] [FILE | FOLDER/ | GLOB]... [--no-build] [--no-checks] [--verbose] [options for mocha]

Without a suite or a file, the suite quick runs. A suite's own files run only if you name none.`

/** The options that neither mocha nor a suite's program gets. */
const OWN_OPTIONS = ['--no-build', '--no-checks']

/** @type {Suite} */
const NAMED_FILES = { purpose: 'the files on the command line', setup: 'build' }

try {
  process.exitCode = await main(process.argv.slice(2))
} catch (error) {
  console.error(`npm test: ${describeFailure(error)}`)
  console.log(formatSummary({ passed: 0, failed: 1, skipped: 0 }))
  process.exitCode = 1
}

/**
 * @param {string[]} words the command line
 * @returns {Promise<number>} the exit code
 */
async function main(words) {
  if (['--list', '--help', '-h'].includes(words[0] ?? '')) return printSuites()
  const { suite, args } = chooseSuite(words.filter((word) => !OWN_OPTIONS.includes(word)))

  for (const [name, value] of Object.entries(suite.variables ?? {})) process.env[name] ||= value
  using _links = suite.installed && preferInstalled(suite.installed)
  if (!words.includes('--no-build') && runNode(['scripts/setup.mjs', suite.setup ?? 'test']) !== 0)
    throw new SetupError('setup failed, so the tests were not run')
  suite.prepare?.()
  if (suite.program) return runNode([...suite.program, ...args])

  reduceGoGarbageCollection()
  const options = suite === NAMED_FILES ? args : ['--forbid-only', ...args]
  const [checks, tests] = await Promise.all([
    suite.hasChecks && !words.includes('--no-checks') ? runChecks() : [],
    runMocha(options, suite.files),
  ])
  return printResult({
    ...tests,
    failed: tests.failed + checks.length,
    failures: [...tests.failures, ...checks],
  })
}

/**
 * @param {string[]} words
 * @returns {{ suite: Suite, args: string[] }} the suite, and the words that remain
 */
function chooseSuite(words) {
  const [first, ...args] = words
  const named = SUITES.get(first ?? '')
  if (named) return { suite: named, args }
  if (first !== undefined && !first.startsWith('-') && !namesTests(first))
    throw new SetupError(
      `there is no suite or folder "${first}". To list the suites, run: npm test -- --list`,
    )
  return words.some(namesTests) ? { suite: NAMED_FILES, args: words } : chooseSuite(['quick', ...words])
}

/**
 * @param {string[]} args
 * @returns {number} the exit code
 */
function runNode(args) {
  return spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1
}

function printSuites() {
  const width = Math.max(...SUITES.keys().map((name) => name.length))
  console.log(`${USAGE}\n`)
  for (const [name, { purpose, minutes }] of SUITES)
    console.log(`${styleText('bold', name.padEnd(width))}  ${purpose}${minutes ? ` (${minutes} min)` : ''}`)
  return 0
}
