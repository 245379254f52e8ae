// Caches a target's static libraries by sources, options and compiler, so that a change to the addon does not
// recompile them.

import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readFileSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { compileLibraries } from './compile.mjs'
import { cacheFolder, pruneOldFolders, writeFolderAtomically } from './folders.mjs'
import { readPatches } from './patches.mjs'
import { readSources } from './sources.mjs'

/** @typedef {import('./job.mjs').Job} Job */

const ARCHIVE_NAMES = ['libczmq.a', 'libzmq.a', 'libsodium.a']
/** The number of builds that are kept. Each takes a few megabytes. */
const MAX_CACHED_BUILDS = 16

/**
 * Whether the archives are in the cache, so that neither sources nor build tools are needed.
 *
 * @param {Job} job
 */
export function areLibrariesCached(job) {
  return existsSync(cachePath(job))
}

/**
 * Puts the archives into `prefix/lib` of the job's folder.
 *
 * @param {Job} job a job whose folder contains the unpacked sources
 */
export function provideLibraries(job) {
  const cached = cachePath(job)
  const destination = `${job.folder}/prefix/lib`
  if (!existsSync(cached)) {
    compileLibraries(job)
    writeFolderAtomically(cached, (fresh) => copyArchives(destination, fresh))
    pruneOldFolders(cached, MAX_CACHED_BUILDS)
    return
  }
  job.machine.say(`Using the cached libraries in ${cached}`)
  mkdirSync(destination, { recursive: true })
  copyArchives(cached, destination)
  const now = new Date()
  utimesSync(cached, now, now)
}

/**
 * @param {string} from
 * @param {string} to
 */
function copyArchives(from, to) {
  for (const name of ARCHIVE_NAMES) cpSync(join(from, name), join(to, name))
}

/** @param {Job} job */
function cachePath({ machine, target, date }) {
  const job = { machine, target, date, folder: '' }
  const { flags, headers, cmake, zeromq } = target.system
  const scripts = target.recipe.filter((path) => path.endsWith('.cmake'))
  const parts = [
    ...[readSources(machine), readPatches(machine), target.compiler.version(machine, target), target.triplet],
    ...[flags(job), headers, cmake(job), zeromq],
    readFileSync(join(machine.project, 'scripts/prebuild/compile.mjs'), 'utf8'),
    ...scripts.map((path) => readFileSync(join(machine.project, path), 'utf8')),
  ]
  const digest = createHash('sha256').update(JSON.stringify(parts)).digest('hex')
  return join(cacheFolder(machine, 'libraries'), `${target.name}-${digest.slice(0, 32)}`)
}
