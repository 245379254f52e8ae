// The `prepare` script, which npm runs in a clone and when czmq is installed from a git URL. It builds only
// czmq, and installs no system package.

import { existsSync } from 'node:fs'
import { build, canRunCompiler } from '../compile/build.mjs'
import { isAddonBuildCurrent, ownLibraryFile, tryBuildAddon } from '../compile/native.mjs'
import { SetupError, shortenOutput } from './machine.mjs'
import { buildLibrary, hasOwnLibrary, loadLibrary } from './own-library.mjs'
import { arePackagesExtracted, arePackagesInstalled, installPackages } from './packages.mjs'

/** @typedef {import('./machine.mjs').Machine} Machine */

/** @param {Machine} machine */
export function prepareInstallation(machine) {
  if (!hasPackages(machine)) installPackages(machine)
  build(machine, 'czmq')
  const loaded = loadLibrary(machine)
  if (!loaded.ok && machine.env.CZMQ_LIBRARY) throw new SetupError(shortenOutput(loaded.problem))
  const isSelfContained = loaded.output.trim() === 'package'
  const isStale = isSelfContained && existsSync(ownLibraryFile(machine)) && !hasOwnLibrary(machine)
  if (!loaded.ok || isStale) buildLibrary(machine)
  else if (!isSelfContained && !isAddonBuildCurrent(machine)) tryBuildAddon(machine)
}

/** @param {Machine} machine */
function hasPackages(machine) {
  if (machine.env.npm_lifecycle_event !== 'prepare') return arePackagesInstalled(machine)
  // npm writes the lock file only after `prepare`, so the packages that it has just installed may rightly differ.
  // They suffice, unless an option such as --omit=dev has left out the compiler
  if (isNpmInstallingHere(machine) && canRunCompiler(machine)) return true
  return arePackagesExtracted(machine)
}

/**
 * Whether npm is changing this clone's packages, rather than installing the clone into another project.
 *
 * @param {Machine} machine
 */
function isNpmInstallingHere({ env, project }) {
  return env.npm_config_local_prefix === project && !['run', 'run-script'].includes(env.npm_command ?? '')
}
