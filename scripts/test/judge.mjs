// Determines the result of a mocha process, even if it crashed or was killed.

/** @typedef {import('./report.mjs').Report} Report */
/**
 * @typedef {object} Result
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped
 * @property {string[]} failures
 * @property {import('./report.mjs').Skip[]} skips
 * @property {string[]} problems failures that mocha did not report
 * @property {Record<string, number>} times milliseconds by file
 */
/**
 * @typedef {object} Ending
 * @property {number | null} status
 * @property {string | null} signal
 * @property {number} [killedAfter] the milliseconds after which a hanging process was killed
 */

/** @type {Result} */
export const EMPTY_RESULT = {
  passed: 0,
  failed: 0,
  skipped: 0,
  failures: [],
  skips: [],
  problems: [],
  times: {},
}

/**
 * @param {Ending} ending
 * @param {Report} report
 * @returns {Result}
 */
export function evaluateRun(ending, report) {
  const { passed, failures, skips, times } = report
  const problems = findProblems(ending, report)
  const failed = failures.length + problems.length
  return { passed, failed, skipped: skips.length, failures, skips, problems, times }
}

/**
 * @param {Ending} ending
 * @param {Report} report
 * @returns {string[]}
 */
function findProblems({ status, signal, killedAfter }, { failures, running, ended, leftover }) {
  const where = running === null ? 'outside a test' : `in the test "${running}"`
  if (killedAfter !== undefined) return [`mocha: killed after ${killedAfter / 1000} s ${where}`]
  if (signal !== null) return [`mocha: ended by ${signal} ${where}`]
  if (!ended) return [`mocha: the process ended with exit code ${status} ${where}`]
  if (leftover !== undefined) return [`mocha: the tests left something running: ${leftover}`]
  return status !== 0 && failures.length === 0 ? [`mocha: exit code ${status} although no test failed`] : []
}

/**
 * Fails a whole run in which no test was executed. A single process may execute none, if its tests were
 * skipped or not selected.
 *
 * @param {Result} result
 * @returns {Result}
 */
export function requireTests(result) {
  if (result.passed + result.failed > 0) return result
  return { ...result, failed: 1, problems: ['mocha: no test was executed'] }
}

/**
 * @param {Result} one
 * @param {Result} other
 * @returns {Result}
 */
export function addResults(one, other) {
  return {
    passed: one.passed + other.passed,
    failed: one.failed + other.failed,
    skipped: one.skipped + other.skipped,
    failures: [...one.failures, ...other.failures],
    skips: [...one.skips, ...other.skips],
    problems: [...one.problems, ...other.problems],
    times: { ...one.times, ...other.times },
  }
}
