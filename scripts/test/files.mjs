// Finds the test files, and groups them into processes.

import { existsSync, globSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** @typedef {'quick' | 'long' | 'all'} Extent */
/** @typedef {{ files: string[], nice?: number }} Job the files of one process */

const TEST_FOLDERS = ['packages/remote/test', 'packages/engine/test', 'packages/device/test', 'test']

/** The suffix of slow tests, such as those of process exit, many processes or long runs of hostile input. */
const LONG_SUFFIX = '.long.test.ts'

/**
 * The maximum number of files per process. Files share a process because each process needs seconds of CPU
 * time to start.
 */
const GROUP_SIZES = { quick: 80, long: 4 }

/**
 * The largest share of the remaining files that one group gets, unless that is fewer than `MIN_GROUP_LIMIT`.
 * Later groups are therefore smaller, so that all processes end at about the same time.
 */
const MAX_GROUP_SHARE = 0.25
const MIN_GROUP_LIMIT = 24

/**
 * The file name of the process exit tests. They start hundreds of processes, many at once, and must pass even
 * with little CPU time.
 */
const EXIT_TEST_FILE = 'exit.long.test.ts'

/** The nice value of the exit tests, so that they do not starve timing-sensitive tests in other processes. */
const EXIT_TESTS_NICE_VALUE = 5

/** The file name of the fuzz test. It takes minutes, so it starts early and has a process of its own. */
const FUZZ_TEST_FILE = 'fuzz.long.test.ts'

/** Reads mocha's options. */
export function readMochaConfig() {
  return JSON.parse(readFileSync('.mocharc.json', 'utf8'))
}

/**
 * @param {Extent} extent
 * @returns {string[]}
 */
export function listTestFiles(extent) {
  return TEST_FOLDERS.flatMap(listTestsIn).filter(
    (file) => extent === 'all' || file.endsWith(LONG_SUFFIX) === (extent === 'long'),
  )
}

/** @param {string} place a folder, or a single test file */
export function listTestsIn(place) {
  if (place.endsWith('.ts')) return [place]
  return readdirSync(place, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.test.ts'))
    .sort()
    .map((name) => join(place, name))
}

/**
 * Whether a word of the command line is a file, a glob or a folder. A folder needs a slash, because a plain
 * word may be a suite or the value of an option.
 *
 * @param {string} word
 */
export function namesTests(word) {
  return !word.startsWith('-') && (word.endsWith('.ts') || (/[\\/]/.test(word) && existsSync(word)))
}

/** @param {string} place a file, a glob or a folder */
export function findTests(place) {
  return existsSync(place) ? listTestsIn(place) : globSync(place).sort()
}

/**
 * Returns one job per process, in starting order. The slowest jobs are first.
 *
 * @param {string[]} files
 * @returns {Job[]}
 */
export function planJobs(files) {
  const exits = files.filter((file) => basename(file) === EXIT_TEST_FILE)
  const fuzz = files.filter((file) => basename(file) === FUZZ_TEST_FILE)
  const long = files.filter((file) => file.endsWith(LONG_SUFFIX) && ![...exits, ...fuzz].includes(file))
  const quick = files.filter((file) => !file.endsWith(LONG_SUFFIX))
  const groups = [
    ...splitIntoGroups(fuzz),
    ...splitIntoGroups(long, GROUP_SIZES.long),
    ...splitIntoGroups(quick),
  ]
  const others = groups.map((group) => ({ files: group }))
  return exits.length > 0 ? [{ files: exits, nice: EXIT_TESTS_NICE_VALUE }, ...others] : others
}

/**
 * Splits the files into consecutive groups. Files of one folder import the same modules, so they should share
 * a process.
 *
 * @param {string[]} files
 * @param {number} [maxSize]
 * @returns {string[][]}
 */
export function splitIntoGroups(files, maxSize = GROUP_SIZES.quick) {
  const remaining = [...files]
  const groups = []
  while (remaining.length > 0) {
    const share = Math.max(Math.ceil(remaining.length * MAX_GROUP_SHARE), MIN_GROUP_LIMIT)
    groups.push(remaining.splice(0, Math.min(maxSize, share)))
  }
  return groups
}
