// Keeps what was built in the user's cache folder, so that other clones need not build it again.

import { createHash } from 'node:crypto'
import { cpSync, existsSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder, keepNewest, packageFolder, putFolder } from './folders.mjs'
import { recipe, staleness } from './recipe.mjs'
import { readSources } from './sources.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./targets.mjs').Target} Target */

/** What a build adds to its package. */
const BUILT = ['czmq.node', 'versions.json', 'LICENSES']
/** How many builds are kept, some megabytes each: those that were used last. */
const MOST = 24

/**
 * Copies a build of the same sources by the same compiler into its package.
 *
 * @param {Machine} machine
 * @param {Target} target
 * @returns {boolean} whether there is one
 */
export function takeFromCache(machine, target) {
  const from = cacheEntry(machine, target)
  if (!BUILT.every((name) => existsSync(join(from, name))) || staleness(machine, target, from) !== null)
    return false
  copy(from, packageFolder(machine, target))
  const now = new Date()
  utimesSync(from, now, now)
  machine.say(`Taken from ${from}`)
  return true
}

/**
 * Keeps the build that is in the package.
 *
 * @param {Machine} machine
 * @param {Target} target
 */
export function keepInCache(machine, target) {
  const to = cacheEntry(machine, target)
  putFolder(to, (fresh) => copy(packageFolder(machine, target), fresh))
  keepNewest(to, MOST)
}

/**
 * @param {string} from
 * @param {string} to
 */
function copy(from, to) {
  for (const name of BUILT) {
    rmSync(join(to, name), { recursive: true, force: true })
    cpSync(join(from, name), join(to, name), { recursive: true })
  }
}

/**
 * The folder for what would be built now: named by a digest of the sources, of what they are compiled with, and of Node's
 * version, whose headers the addon includes.
 *
 * @param {Machine} machine
 * @param {Target} target
 */
export function cacheEntry(machine, target) {
  const compiler = target.compiler.version(machine, target)
  const parts = [recipe(machine, target), readSources(machine), compiler, machine.nodeVersion]
  const digest = createHash('sha256').update(JSON.stringify(parts)).digest('hex')
  return join(cacheFolder(machine, 'prebuilt'), `${target.name}-${digest.slice(0, 32)}`)
}
