// Checks that node_modules matches package-lock.json, and runs `npm ci` if it does not.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { run, SetupError, shortenOutput } from './machine.mjs'

/** @typedef {import('./machine.mjs').Machine} Machine */
/**
 * @typedef {object} LockEntry
 * @property {string} [version]
 * @property {string} [integrity]
 * @property {boolean} [optional]
 * @property {boolean} [link]
 * @property {string[]} [os]
 * @property {string[]} [cpu]
 * @property {string[]} [libc]
 */

/**
 * Returns whether the packages are installed, by comparing the lock file with
 * `node_modules/.package-lock.json`. npm writes that file at the end of every installation, including a
 * manual one, so it is missing after an interrupted installation.
 *
 * @param {Machine} machine
 * @returns {boolean}
 */
export function arePackagesInstalled(machine) {
  const hiddenLock = join(machine.project, 'node_modules/.package-lock.json')
  if (!existsSync(hiddenLock)) return false
  const installed = readEntries(hiddenLock)
  return listWantedPackages(machine).every(
    ([path, entry]) =>
      isSamePackage(entry, installed[path]) && existsSync(join(machine.project, path, 'package.json')),
  )
}

/**
 * Like `arePackagesInstalled`, for use while npm is still installing. npm runs `prepare` of the linked czmq
 * after it has extracted all packages, but before it writes `node_modules/.package-lock.json`.
 *
 * @param {Machine} machine
 */
export function arePackagesExtracted(machine) {
  return listWantedPackages(machine).every(([path, { link, version }]) => {
    const manifest = join(machine.project, path, 'package.json')
    return existsSync(manifest) && (link || JSON.parse(readFileSync(manifest, 'utf8')).version === version)
  })
}

/** @param {Machine} machine */
function listWantedPackages(machine) {
  const entries = Object.entries(readEntries(join(machine.project, 'package-lock.json')))
  return entries.filter(([path, entry]) => path !== '' && isForThisMachine(entry, machine))
}

/**
 * @param {string} path
 * @returns {Record<string, LockEntry>}
 */
function readEntries(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8')).packages ?? {}
  } catch (error) {
    throw new SetupError(`cannot read ${path}: ${error instanceof Error ? error.message : error}`)
  }
}

/**
 * @param {LockEntry} entry
 * @param {Machine} machine
 */
function isForThisMachine(entry, machine) {
  if (!entry.optional) return true
  // Do not check packages for a specific C library, because detecting the C library is slow. The other
  // optional packages are enough to reveal an installation for the wrong platform.
  if (entry.libc !== undefined || (entry.os === undefined && entry.cpu === undefined)) return false
  return isAllowed(entry.os, machine.platform) && isAllowed(entry.cpu, machine.arch)
}

/**
 * @param {string[] | undefined} list allowed values, and excluded values with the prefix `!`
 * @param {string} value
 */
function isAllowed(list, value) {
  if (list === undefined || list.includes(value)) return true
  return list.every((item) => item.startsWith('!') && item !== `!${value}`)
}

/**
 * @param {LockEntry} wanted
 * @param {LockEntry | undefined} installed
 */
function isSamePackage(wanted, installed) {
  if (installed === undefined) return false
  return wanted.version === installed.version && wanted.integrity === installed.integrity
}

/** @param {Machine} machine */
export function installPackages(machine) {
  machine.say('Installing the npm packages')
  // No package we use needs its install script, and newer versions of npm refuse to run them.
  const options = ['--include=dev', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']
  const outcome = run(machine, 'npm', ['ci', ...options], { CZMQ_SETUP: 'running' })
  if (!outcome.ok) throw new SetupError(`npm ci failed:\n${shortenOutput(outcome.problem)}`)
  if (!arePackagesInstalled(machine)) throw new SetupError('npm ci succeeded, but node_modules is incomplete')
}
