// Downloads a release archive from the first address that has it.

import { createHash } from 'node:crypto'
import { existsSync, readFileSync, renameSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { APT_HELPER, findProgram, isDiskFull, run, SetupError } from '../setup/machine.mjs'
import { withPartialFolder } from './folders.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

export const WRONG_DIGEST = 'wrong SHA-256'

const APT_OPTIONS = ['-qq', '-o', 'Acquire::Retries=1', '-o', 'Acquire::http::Timeout=30']
const CURL_OPTIONS = ['-fsSL', '--retry', '1', '--connect-timeout', '30', '--speed-time', '60']
/** curl's error for a failed write does not name the cause. */
const CURL_WRITE_ERROR = 'curl: (23)'

/** @param {Machine} machine */
export function canDownload(machine) {
  return hasAptHelper(machine) || findProgram(machine, 'curl') !== null
}

/**
 * Tries apt's repositories first, because a machine may reach nothing else. The snapshot archives are last,
 * because they limit the rate of requests. The file appears only if it is complete and right.
 *
 * @param {Machine} machine
 * @param {import('./sources.mjs').Source} source
 * @param {string[]} snapshots
 * @param {string} file
 * @returns {string[] | null} a line for each address that failed, or null on success
 */
export function downloadSource(machine, { address, debian, sha256 }, snapshots, file) {
  machine.say(`Downloading ${basename(file)}`)
  const inArchive = (/** @type {string} */ archive) => `${archive}/${debian}`
  const problems = []
  for (const each of [...listMirrors(machine).map(inArchive), address, ...snapshots.map(inArchive)]) {
    const problem = withPartialFolder(dirname(file), (folder) => {
      const fresh = join(folder, basename(file))
      const found = download(machine, each, fresh) ?? (hasDigest(fresh, sha256) ? null : WRONG_DIGEST)
      if (found === null) renameSync(fresh, file)
      return found
    })
    if (problem === null) return null
    // A mirror's address may contain a password
    problems.push(`${each}: ${problem}`.replace(/\/\/[^/\s]*@/g, '//'))
  }
  return problems
}

/**
 * @param {string} path
 * @param {string} digest
 */
export function hasDigest(path, digest) {
  return existsSync(path) && createHash('sha256').update(readFileSync(path)).digest('hex') === digest
}

/** @param {Machine} machine */
function listMirrors(machine) {
  const { output } = run(machine, 'apt-get', ['indextargets', '--no-release-info', '--format', '$(REPO_URI)'])
  return [...new Set(output.split('\n').filter(Boolean))].map((address) => address.replace(/\/$/, ''))
}

/**
 * Downloads with apt's own program, which has apt's network settings, or else with curl.
 *
 * @param {Machine} machine
 * @param {string} address
 * @param {string} file
 * @returns {string | null} the reason for a failure
 */
function download(machine, address, file) {
  const { ok, problem } = hasAptHelper(machine)
    ? run(machine, APT_HELPER, [...APT_OPTIONS, 'download-file', address, file], { LC_ALL: 'C' })
    : run(machine, 'curl', [...CURL_OPTIONS, '--output', file, address])
  if (ok) return null
  if (isDiskFull(problem) || problem.includes(CURL_WRITE_ERROR))
    throw new SetupError(`No space left on device for ${file}`)
  return /^(?:E: Failed to fetch \S+|curl:) +(.+)/m.exec(problem)?.[1] ?? problem
}

/** @param {Machine} machine */
function hasAptHelper(machine) {
  return existsSync(join(machine.root, APT_HELPER))
}
