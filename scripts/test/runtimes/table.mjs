// Prints the final table: a line for each run, and the totals.

import { formatSummary } from '../output.mjs'

/** @typedef {{ passed: number, failed: number, skipped: number }} Counts */
/** @typedef {{ name: string, way: string, counts: Counts, seconds: number, problem?: string }} Row */

/**
 * Returns the row for a run that could not start.
 *
 * @param {string} name
 * @param {string} problem
 * @returns {Row}
 */
export function createMissingRow(name, problem) {
  return { name, way: '', counts: { passed: 0, failed: 1, skipped: 0 }, seconds: 0, problem }
}

/**
 * Prints the results.
 *
 * @param {Row[]} rows
 * @param {'counts' | 'is skipped'} absence whether an unavailable runtime counts as a failure
 * @returns {number} exit code
 */
export function printTable(rows, absence) {
  const isSkipped = (/** @type {Row} */ row) => absence === 'is skipped' && row.problem !== undefined
  console.log(`\n${formatCells(['runtime', 'suite', 'passed', 'failed', 'seconds'])}`)
  for (const row of rows) console.log(formatRow(row, isSkipped(row)))
  const sum = sumCounts(rows.filter((row) => !isSkipped(row)).map(({ counts }) => counts))
  console.log(formatSummary(sum))
  return sum.failed === 0 ? 0 : 1
}

/**
 * @param {Row} row
 * @param {boolean} isSkipped
 */
function formatRow({ name, way, counts, seconds, problem }, isSkipped) {
  if (problem !== undefined) return `${name.padEnd(16)}${isSkipped ? 'skipped' : 'MISSING'}: ${problem}`
  return formatCells([name, way, String(counts.passed), String(counts.failed), seconds.toFixed(1)])
}

/** @param {string[]} cells */
function formatCells([name = '', way = '', ...numbers]) {
  return name.padEnd(16) + way.padEnd(11) + numbers.map((each) => each.padStart(8)).join('')
}

/** @param {Counts[]} all */
function sumCounts(all) {
  const sum = { passed: 0, failed: 0, skipped: 0 }
  for (const { passed, failed, skipped } of all) {
    sum.passed += passed
    sum.failed += failed
    sum.skipped += skipped
  }
  return sum
}
