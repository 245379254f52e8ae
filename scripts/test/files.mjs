// Which test files there are, and which of them share a process.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** @typedef {'quick' | 'long' | 'all'} Extent */
/** @typedef {{ files: string[], nice?: number }} Job the files of one process */

/**
 * What takes long by nature: ends of processes, many processes, hostile input for many seconds. `npm run test:long` runs these files; `npm test`
 * runs all others, and has to be quick enough to be run before each commit.
 */
const LONG = '.long.test.ts'

/** The maximum number of files in a process, which needs seconds of CPU time to start. */
const GROUP_SIZES = { quick: 80, long: 4 }

/** A group has at most this share of the remaining files, so that all processes end at about the same time. */
const MAX_GROUP_SHARE = 0.25
const MIN_GROUP_LIMIT = 24

/** Tests of how processes end start hundreds of them, many at once. They must pass however little of the CPU they get. */
const EXITS = 'exit.long.test.ts'

/** Their nice value, so that tests of timeouts beside them are not starved. */
const EXITS_NICE = 5

/** The options of mocha, and where tests are. */
export function configuration() {
  return JSON.parse(readFileSync('.mocharc.json', 'utf8'))
}

/**
 * @param {Extent} extent
 * @returns {string[]}
 */
export function testFiles(extent) {
  /** @type {string[]} */
  const patterns = configuration().spec
  return patterns
    .flatMap(filesMatching)
    .filter((file) => extent === 'all' || file.endsWith(LONG) === (extent === 'long'))
}

/** @param {string} pattern as in .mocharc.json: all test files below a folder */
export function filesMatching(pattern) {
  const folder = pattern.replace(/\/\*\*.*/, '')
  if (!existsSync(folder)) return []
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .sort()
    .map((name) => join(folder, name))
}

/**
 * The processes of a run, in the order in which they start: what takes longest is first.
 *
 * @param {string[]} files
 * @returns {Job[]}
 */
export function jobsOf(files) {
  const exits = files.filter((file) => basename(file) === EXITS)
  const long = files.filter((file) => file.endsWith(LONG) && !exits.includes(file))
  const quick = files.filter((file) => !file.endsWith(LONG))
  const others = [...groupsOf(long, GROUP_SIZES.long), ...groupsOf(quick)].map((group) => ({ files: group }))
  return exits.length > 0 ? [{ files: exits, nice: EXITS_NICE }, ...others] : others
}

/**
 * Divides files in their order, so that those of a folder, which import the same modules, share a process.
 *
 * @param {string[]} files
 * @param {number} [maxSize]
 * @returns {string[][]}
 */
export function groupsOf(files, maxSize = GROUP_SIZES.quick) {
  const remaining = [...files]
  const groups = []
  while (remaining.length > 0) {
    const share = Math.max(Math.ceil(remaining.length * MAX_GROUP_SHARE), MIN_GROUP_LIMIT)
    groups.push(remaining.splice(0, Math.min(maxSize, share)))
  }
  return groups
}
