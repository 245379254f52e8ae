// Runs test files with mocha in Node for Windows, and returns the results.

import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { readMochaConfig } from '../files.mjs'
import { evaluateRun, requireTests } from '../judge.mjs'
import { followReport } from '../report.mjs'
import { skippedTitles } from './exceptions.mjs'
import { toWindowsPath } from './wine.mjs'

/** @typedef {import('../judge.mjs').Result} Result */

/**
 * @typedef {object} Task
 * @property {import('./wine.mjs').Wine} wine
 * @property {string} modules the node_modules folder with the packages for Windows
 * @property {string} compiled folder with the tests as JavaScript
 * @property {string} node the path of node.exe
 * @property {string | undefined} only text in the names of the tests to run
 * @property {number} [deadline] in milliseconds
 */

/**
 * The time limit of a mocha process, by suite. A limit is needed because most bugs in process exit appear as
 * a hang.
 */
const TIMEOUTS_MS = { brief: 15 * 60_000, full: 60 * 60_000 }

/**
 * Runs a group of compiled test files.
 *
 * @param {Task} task
 * @param {import('./suite.mjs').Group} group
 */
export function runGroup(task, { title, files }) {
  const js = (/** @type {string} */ file) =>
    `./${relative('.', join(task.compiled, file)).replace(/\.ts$/, '.js')}`
  const deadline = title === 'brief' ? TIMEOUTS_MS.brief : TIMEOUTS_MS.full
  return runMocha({ ...task, deadline }, [`--require=${js('test/helpers/hooks.ts')}`, ...files.map(js)], {
    CZMQ_TEST_COMPILED: toWindowsPath(task.compiled),
    NODE_PATH: toWindowsPath(task.modules),
  })
}

/**
 * @param {Task} task
 * @param {string[]} args test files, and further options
 * @param {Record<string, string>} env
 * @returns {Promise<Result>}
 */
export async function runMocha({ wine, node, only, deadline = TIMEOUTS_MS.brief }, args, env) {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'czmq-windows-'))
  const folder = temporary.path
  const reportFile = join(folder, 'report.jsonl')
  // The pattern is too long for a command line, so it is passed in a file
  const config = join(folder, 'mocha.json')
  // A test's timeout must be longer than the deadline of a child process in Wine (test/helpers/child.ts)
  const timeout = 15 * readMochaConfig().timeout
  writeFileSync(
    config,
    JSON.stringify({ timeout, reporter: 'scripts/test/reporter.cjs', grep: `/${buildTitlePattern(only)}/` }),
  )
  const { status, signal, late, output } = await wine.run(
    node,
    ['--expose-gc', 'node_modules/mocha/bin/mocha.js', `--config=${toWindowsPath(config)}`, ...args],
    {
      log: join(folder, 'output.txt'),
      deadline,
      env: { ...env, CZMQ_TEST_REPORT: toWindowsPath(reportFile) },
    },
  )
  process.stdout.write(output)
  const ending = { status, signal, ...(late && { killedAfter: deadline }) }
  return requireTests(evaluateRun(ending, followReport(reportFile)()))
}

/**
 * Returns the regular expression that selects tests by title.
 *
 * @param {string} [only]
 */
function buildTitlePattern(only) {
  const escaped = (/** @type {string} */ text) => text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&')
  const without = skippedTitles.map((name) => `(?!.*${escaped(name)})`)
  return `^${without.join('')}${only ? `.*${escaped(only)}` : ''}`
}
