// Prints the progress of a test run, and finally its skipped tests, failures and totals.

/** @typedef {import('./judge.mjs').Result} Result */

/** Milliseconds between two lines of progress. A terminal gets one line, which is overwritten. */
const PROGRESS_INTERVAL_MS = process.stdout.isTTY ? 0 : 15_000
const SLOWEST_FILE_COUNT = 10
/** The number of final output lines that are shown if a process crashes or hangs. */
const TAIL_LINE_COUNT = 60
/** How many lines are shown before and after an earlier line of czmq. They name the tests that were running. */
const CONTEXT_LINE_COUNT = 2
const CLEAR_LINE = process.stdout.isTTY ? '\r\x1b[K' : ''

/** Prints the sum of the reports of several processes. */
export class Progress {
  /** @type {Map<string, import('./report.mjs').Report>} */
  #reports = new Map()
  #start = performance.now()
  #printedAt = this.#start
  #fileCount

  /** @param {number} fileCount */
  constructor(fileCount) {
    this.#fileCount = fileCount
  }

  /**
   * @param {string} key identifies the process
   * @param {import('./report.mjs').Report} report
   */
  update(key, report) {
    for (const failure of report.failures.slice(this.#reports.get(key)?.failures.length))
      printLine(`✖ ${failure.split('\n')[0]}`)
    this.#reports.set(key, report)
    if (performance.now() - this.#printedAt >= PROGRESS_INTERVAL_MS) this.#print()
  }

  #print() {
    this.#printedAt = performance.now()
    const reports = [...this.#reports.values()]
    const files = reports.flatMap(({ times }) => Object.keys(times)).length
    const tests = reports.reduce((sum, { passed, failures }) => sum + passed + failures.length, 0)
    const seconds = Math.round((this.#printedAt - this.#start) / 1000)
    const line = `${seconds} s: ${files} of ${this.#fileCount} files, ${tests} tests`
    process.stdout.write(`${CLEAR_LINE}${line}${process.stdout.isTTY ? '' : '\n'}`)
  }
}

/**
 * Prints a line over the progress line.
 *
 * @param {string} text
 */
export function printLine(text) {
  console.log(`${CLEAR_LINE}${text}`)
}

/**
 * Returns what to show of a process that has failed without a failing test: its last lines, and each earlier line in
 * which czmq reports a loss. Such a loss turns the exit code into 1, although hundreds of tests may follow it.
 *
 * @param {string} output
 */
export function excerptOutput(output) {
  const lines = output.split('\n')
  const earlier = lines.slice(0, -TAIL_LINE_COUNT)
  const losses = earlier.flatMap((line, index) => {
    if (!line.includes('czmq: queued messages were discarded')) return []
    return [...earlier.slice(Math.max(index - CONTEXT_LINE_COUNT, 0), index + CONTEXT_LINE_COUNT + 1), '…']
  })
  return [...losses, ...lines.slice(-TAIL_LINE_COUNT)].join('\n')
}

/** @param {Result} result */
export function showSlowest({ times }) {
  const files = Object.entries(times).sort(([, one], [, other]) => other - one)
  const lines = files.slice(0, SLOWEST_FILE_COUNT).map(([file, ms]) => `${(ms / 1000).toFixed(1)} s  ${file}`)
  printLine(['slowest files:', ...lines].join('\n  '))
}

/**
 * Prints the skipped tests, the failures and the totals.
 *
 * @param {Result} result
 * @returns {number} the exit code
 */
export function printResult(result) {
  showSkips(result)
  showFailures(result)
  printLine(formatSummary(result))
  return result.failed === 0 ? 0 : 1
}

/** @param {Result} result */
function showSkips({ skips }) {
  const byNeed = Map.groupBy(skips, ({ need }) => need)
  for (const need of [...byNeed.keys()].sort()) {
    const titles = new Set(byNeed.get(need)?.map(({ title }) => title))
    printLine([need === null ? 'skipped:' : `skipped without ${need}:`, ...titles].join('\n  '))
  }
}

/** @param {Pick<Result, 'failures' | 'problems'>} result */
export function showFailures({ failures, problems }) {
  for (const failure of failures) printLine(`\nfailed: ${failure}\n`)
  for (const problem of problems) console.error(problem)
}

/** @param {{ passed: number, failed: number, skipped: number }} counts */
export function formatSummary({ passed, failed, skipped }) {
  return `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`
}
