// What npm runs as `prepare`, above all when czmq is installed from a git URL. It builds only czmq, and installs no system package.

import { spawnSync } from 'node:child_process'
import { build } from '../compile/build.mjs'
import { isNativeSettled, settleNative } from '../compile/native.mjs'
import { excerpt, run, SetupError } from './machine.mjs'
import { arePackagesInstalled, installPackages } from './packages.mjs'
import { libraryCommand } from './system.mjs'

/** @param {import('./machine.mjs').Machine} machine */
export function prepareInstallation(machine) {
  if (!arePackagesInstalled(machine)) installPackages(machine)
  build(machine, 'czmq')
  // A file with the library's name proves nothing: it may be damaged, too old or for another processor
  const loaded = run(machine, process.execPath, ['-p', "require('./dist/index.cjs').library.origin"])
  if (!loaded.ok && machine.env.CZMQ_LIBRARY) throw new SetupError(excerpt(loaded.problem))
  if (!loaded.ok) buildLibrary(machine)
  else if (loaded.output.trim() !== 'package' && !isNativeSettled(machine)) settleNative(machine)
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
