// Runs test files in several mocha processes at once, and adds up their results.

import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { findTests, listTestFiles, namesTests, planJobs } from './files.mjs'
import { runGroup } from './group.mjs'
import { addResults, EMPTY_RESULT, requireTests } from './judge.mjs'
import { Progress, showSlowest } from './output.mjs'

/** @typedef {import('./judge.mjs').Result} Result */
/**
 * Either names and globs, whose files run in one process that prints each test, or a function, whose files run
 * in parallel.
 *
 * @typedef {string[] | (() => string[])} Selection
 */

/**
 * The number of parallel mocha processes, at most 8. It is one more than the number of cores, because tests
 * spend a third of their time waiting.
 */
const PROCESS_COUNT = Math.min(availableParallelism() + 1, 8)

/**
 * @param {string[]} args files, folders, globs, `--verbose` and options for mocha. Files run in one process,
 *   and the contents of folders and globs in parallel
 * @param {Selection} [selection] what runs if `args` names no tests
 * @returns {Promise<Result>}
 */
export async function runMocha(args, selection = () => listTestFiles('all')) {
  const { named = [], options = [] } = Object.groupBy(args, (arg) => (namesTests(arg) ? 'named' : 'options'))
  const places = named.length > 0 ? named : selection
  if (typeof places === 'function') return runInGroups(places(), options)

  const missing = places.filter((place) => findTests(place).length === 0)
  if (missing.length > 0) {
    const problems = missing.map((place) =>
      existsSync(place) ? `mocha: there are no test files in ${place}` : `mocha: there is no ${place}`,
    )
    return { ...EMPTY_RESULT, failed: problems.length, problems }
  }

  const files = [...new Set(places.flatMap(findTests))]
  if (named.some((place) => !files.includes(place))) return runInGroups(files, options)
  return requireTests(await runGroup({ files }, { options: options.filter((each) => each !== '--verbose') }))
}

/**
 * @param {string[]} files
 * @param {string[]} args `--verbose` and options for mocha
 * @returns {Promise<Result>}
 */
export async function runInGroups(files, args) {
  const jobs = planJobs(files)
  if (jobs.length === 0) return { ...EMPTY_RESULT, failed: 1, problems: ['mocha: there are no tests'] }
  const verbose = args.includes('--verbose')
  const options = args.filter((arg) => arg !== '--verbose')
  const settings = { options, verbose, progress: new Progress(files.length) }
  let result = EMPTY_RESULT
  const runJobs = async () => {
    for (let job = jobs.shift(); job !== undefined; job = jobs.shift()) {
      const next = await runGroup(job, settings)
      result = addResults(result, next)
    }
  }
  await Promise.all(Array.from({ length: PROCESS_COUNT }, runJobs))
  if (verbose) showSlowest(result)
  return requireTests(result)
}
