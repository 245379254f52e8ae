// Installs tarballs in the user's project with its package manager, and runs code there.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { run } from '../setup/machine.mjs'
import { removeReplacedCopies } from './project/copies.mjs'
import { detectPackageManager } from './project/detection.mjs'
import { readDependencies } from './project/manifest.mjs'
import { installWithNpm } from './project/npm.mjs'
import { installWithOtherManager } from './project/other-managers.mjs'
import { findWorkspaceRoot } from './project/workspace.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./project/detection.mjs').PackageManager} PackageManager */
/**
 * @typedef {object} Installation
 * @property {PackageManager} manager
 * @property {string[]} args the user's arguments for the package manager
 * @property {boolean} isDryRun
 * @property {boolean} isSaved false with `--no-save`
 */

const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP']

/**
 * Returns the names of the dependencies in a project's package.json.
 *
 * @param {string} folder
 */
export function listDependencies(folder) {
  return Object.keys(readDependencies(folder))
}

/**
 * Copies tarballs into the project, and installs them.
 *
 * @param {Machine} machine its `project` is the user's project
 * @param {import('./project/copies.mjs').Tarball[]} tarballs
 * @param {{ npmArgs: string[], manager?: PackageManager }} options
 * @returns {boolean} false after a dry run
 */
export function installTarballs(machine, tarballs, options) {
  const { npmArgs: args, manager = detectPackageManager(machine) } = options
  const isDryRun = args.some((arg) => /^--dry-run(=true)?$/.test(arg))
  const isSaved = !args.some((arg) => /^--(no-save|save=false)$/.test(arg))
  const previousSources = Object.values(readDependencies(machine.project))
  const install = manager.name === 'npm' ? installWithNpm : installWithOtherManager
  // Ignore these signals, so that this process can handle the failure. Ctrl-C still stops the package manager
  const ignore = () => undefined
  for (const signal of STOP_SIGNALS) process.on(signal, ignore)
  try {
    install(machine, tarballs, { manager, args, isDryRun, isSaved })
  } finally {
    for (const signal of STOP_SIGNALS) process.off(signal, ignore)
  }
  removeReplacedCopies(machine.project, manager.root, previousSources)
  return !isDryRun
}

/**
 * Prints the value of an expression in a Node that finds the project's packages, also with Yarn's Plug'n'Play.
 *
 * @param {Machine} machine
 * @param {string} expression
 * @param {Record<string, string>} [extraEnv]
 */
export function evaluate(machine, expression, extraEnv) {
  const loader = join(findWorkspaceRoot(machine.project), '.pnp.cjs')
  const isPlugAndPlay = existsSync(loader) && !existsSync(join(machine.project, 'node_modules/czmq'))
  return run(
    machine,
    process.execPath,
    [...(isPlugAndPlay ? ['-r', loader] : []), '-p', expression],
    extraEnv,
  )
}
