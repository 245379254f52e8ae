// Mocha's "spec" reporter, which also writes each change of the counts and of the test that is running to a file.

const { appendFileSync } = require('node:fs')
const Mocha = require('mocha')

/**
 * @typedef {object} Report
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped
 * @property {string | null} running full title of the test or hook at work
 * @property {boolean} ended whether all tests have been gone through
 * @property {string[]} failures title and error of each test that failed
 * @property {Record<string, number>} times milliseconds that the tests of each file took, with their hooks
 * @property {string} [leftover] what kept the process from ending after that
 */

const { constants } = Mocha.Runner

/** How long the process may take to end by itself after the last test. */
const lingerMilliseconds = 15_000

/** Characters of an error that are shown again at the end of all output. */
const longestError = 4000

class Reporter extends Mocha.reporters.Spec {
  /**
   * @param {Mocha.Runner} runner
   * @param {Mocha.MochaOptions} options
   */
  constructor(runner, options) {
    super(runner, options)
    /** @type {Report} */
    const report = { passed: 0, failed: 0, skipped: 0, running: null, ended: false, failures: [], times: {} }
    /** @param {Partial<Report>} change */
    const update = (change) => {
      Object.assign(report, change)
      save(change)
    }
    runner.on(constants.EVENT_TEST_BEGIN, (test) => update({ running: test.fullTitle() }))
    runner.on(constants.EVENT_HOOK_BEGIN, (hook) => update({ running: hook.fullTitle() }))
    runner.on(constants.EVENT_HOOK_END, () => update({ running: null }))
    runner.on(constants.EVENT_TEST_PASS, () => update({ running: null, passed: report.passed + 1 }))
    runner.on(constants.EVENT_TEST_FAIL, (test, error) => {
      const failures = [...report.failures, describe(test, error)]
      update({ running: null, failed: report.failed + 1, failures })
    })
    runner.on(constants.EVENT_TEST_PENDING, () => update({ skipped: report.skipped + 1 }))
    let last = performance.now()
    runner.on(constants.EVENT_TEST_END, ({ file = '' }) => {
      const now = performance.now()
      update({ times: { ...report.times, [file]: (report.times[file] ?? 0) + now - last } })
      last = now
    })
    runner.on(constants.EVENT_RUN_END, () => {
      update({ ended: true })
      expectExit((leftover) => update({ leftover }))
    })
  }
}

/**
 * @param {Mocha.Runnable} test
 * @param {unknown} error
 */
function describe(test, error) {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error)
  return `${test.fullTitle()}\n${text.slice(0, longestError)}`
}

/**
 * One line for each change, because the process may be killed at any moment. Replacing the file would wait for the disk, several
 * times for each test.
 *
 * @param {Partial<Report>} change
 */
function save(change) {
  const file = process.env.CZMQ_TEST_REPORT
  if (file) appendFileSync(file, `${JSON.stringify(change)}\n`)
}

/**
 * Tests that leave something running are an error, and one that must not hang the build. (The exit
 * code does not tell: mocha sets it to the number of failures.)
 *
 * @param {(leftover: string) => void} report
 */
function expectExit(report) {
  setTimeout(() => {
    report(process.getActiveResourcesInfo().join(', '))
    process.exit(1)
  }, lingerMilliseconds).unref()
}

module.exports = Reporter
