// The `prepare` script, which npm runs in a clone and when czmq is installed from a git URL. It builds only
// czmq, and installs no system package.

import { existsSync } from 'node:fs'
import { build } from '../compile/build.mjs'
import { isAddonBuildCurrent, ownLibraryFile, tryBuildAddon } from '../compile/native.mjs'
import { SetupError, shortenOutput } from './machine.mjs'
import { buildLibrary, hasOwnLibrary, loadLibrary } from './own-library.mjs'
import { arePackagesExtracted, arePackagesInstalled, installPackages } from './packages.mjs'

/** @param {import('./machine.mjs').Machine} machine */
export function prepareInstallation(machine) {
  const isInsideNpm = machine.env.npm_lifecycle_event === 'prepare'
  if (!(isInsideNpm ? arePackagesExtracted(machine) : arePackagesInstalled(machine))) installPackages(machine)
  build(machine, 'czmq')
  const loaded = loadLibrary(machine)
  if (!loaded.ok && machine.env.CZMQ_LIBRARY) throw new SetupError(shortenOutput(loaded.problem))
  const isSelfContained = loaded.output.trim() === 'package'
  const isStale = isSelfContained && existsSync(ownLibraryFile(machine)) && !hasOwnLibrary(machine)
  if (!loaded.ok || isStale) buildLibrary(machine)
  else if (!isSelfContained && !isAddonBuildCurrent(machine)) tryBuildAddon(machine)
}
