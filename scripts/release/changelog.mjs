// Checks that CHANGELOG.md has an entry for the version.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

/**
 * @param {Machine} machine
 * @param {string} version
 * @returns {string[]}
 */
export function findChangelogProblems(machine, version) {
  const entry = readEntry(machine, version)
  if (entry === null) return [`CHANGELOG.md has no entry "## ${version}"`]
  return entry.text === '' ? [`the entry "## ${version}" of CHANGELOG.md is empty`] : []
}

/**
 * Whether the heading has the date of the release: `## 0.1.0 (2026-12-24)`.
 *
 * @param {Machine} machine
 * @param {string} version
 */
export function hasReleaseDate(machine, version) {
  return /\(\d{4}-\d\d-\d\d\)/.test(readEntry(machine, version)?.heading ?? '')
}

/**
 * @param {Machine} machine
 * @param {string} version
 * @returns {{ heading: string, text: string } | null}
 */
function readEntry(machine, version) {
  const sections = readFileSync(join(machine.project, 'CHANGELOG.md'), 'utf8').split(/^## /m)
  const found = sections.slice(1).find((each) => each.split(/\s/, 1)[0] === version)
  if (found === undefined) return null
  const [heading = '', ...lines] = found.split('\n')
  return { heading, text: lines.join('\n').trim() }
}
