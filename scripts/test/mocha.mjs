// Runs test files in several mocha processes at once, and adds up their results.

import { existsSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { expandPattern, listTestFiles, planJobs } from './files.mjs'
import { runGroup } from './group.mjs'
import { listLightTests } from './heavy.mjs'
import { addResults, EMPTY_RESULT, requireTests } from './judge.mjs'
import { Progress, showSlowest } from './output.mjs'

/** @typedef {import('./judge.mjs').Result} Result */

/**
 * The number of parallel mocha processes, at most 8. It is one more than the number of cores, because tests
 * spend a third of their time waiting.
 */
const PROCESS_COUNT = Math.min(availableParallelism() + 1, 8)

/**
 * @param {string[]} args test files, globs for all test files below a folder, `--verbose` and options for mocha;
 *   without files, the files of `extent` run, but not the heavy ones of 'quick'
 * @param {import('./files.mjs').Extent} [extent]
 * @returns {Promise<Result>}
 */
export async function runMocha(args, extent = 'all') {
  const missing = args.filter((arg) => arg.endsWith('.test.ts') && !isPattern(arg) && !existsSync(arg))
  if (missing.length > 0) {
    const problems = missing.map((file) => `mocha: there is no ${file}`)
    return { ...EMPTY_RESULT, failed: problems.length, problems }
  }
  const files = args.filter(isTestFile)
  const options = args.filter((arg) => !isTestFile(arg) && !isPattern(arg))
  if (args.some(isPattern))
    return runInGroups([...files, ...args.filter(isPattern).flatMap(expandPattern)], options)
  if (files.length === 0)
    return runInGroups(extent === 'quick' ? listLightTests() : listTestFiles(extent), options)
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

/** @param {string} arg */
function isPattern(arg) {
  return arg.endsWith('/**/*.test.ts')
}

/** @param {string} arg */
function isTestFile(arg) {
  return arg.endsWith('.ts') && existsSync(arg)
}
