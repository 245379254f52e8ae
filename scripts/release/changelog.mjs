// Checks that CHANGELOG.md has an entry for the version.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

const RELEASE_DATE = /\(\d{4}-\d\d-\d\d\)/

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
  return RELEASE_DATE.test(readEntry(machine, version)?.heading ?? '')
}

/**
 * Whether no other version has been published. Only those have a date in their headings.
 *
 * @param {Machine} machine
 * @param {string} version
 */
export function isFirstRelease(machine, version) {
  return readEntries(machine).every((each) => each.version === version || !RELEASE_DATE.test(each.heading))
}

/**
 * @param {Machine} machine
 * @param {string} version
 */
function readEntry(machine, version) {
  return readEntries(machine).find((each) => each.version === version) ?? null
}

/**
 * @param {Machine} machine
 * @returns {{ version: string, heading: string, text: string }[]}
 */
function readEntries(machine) {
  const sections = readFileSync(join(machine.project, 'CHANGELOG.md'), 'utf8').split(/^## /m)
  return sections.slice(1).map((section) => {
    const [heading = '', ...lines] = section.split('\n')
    const [version = ''] = heading.split(/\s/, 1)
    return { version, heading, text: lines.join('\n').trim() }
  })
}
