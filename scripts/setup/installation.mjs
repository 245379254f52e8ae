// What npm runs as `prepare`, above all when czmq is installed from a git URL. It builds only czmq, and installs no system package.

import { spawnSync } from 'node:child_process'
import { build } from '../compile/build.mjs'
import { isNativeSettled, settleNative } from '../compile/native.mjs'
import { hasLibrary } from './library.mjs'
import { SetupError } from './machine.mjs'
import { arePackagesInstalled, installPackages } from './packages.mjs'
import { libraryCommand } from './system.mjs'

/** @param {import('./machine.mjs').Machine} machine */
export function prepareInstallation(machine) {
  // First, so that an installation that cannot work fails early
  const usesSystemLibrary = hasLibrary(machine)
  if (!usesSystemLibrary) buildLibrary(machine)
  if (!arePackagesInstalled(machine)) installPackages(machine)
  build(machine, 'czmq')
  if (usesSystemLibrary && !isNativeSettled(machine)) settleNative(machine)
}

/**
 * In another process, so that setup itself needs nothing of scripts/prebuild.
 *
 * @param {import('./machine.mjs').Machine} machine
 */
function buildLibrary(machine) {
  const { project: cwd, env } = machine
  const { status } = spawnSync(process.execPath, ['scripts/prebuild/local.mjs'], {
    cwd,
    env,
    stdio: 'inherit',
  })
  if (status !== 0)
    throw new SetupError(`libczmq is not installed, and could not be built. ${libraryCommand(machine)}`)
}
