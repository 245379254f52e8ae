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
  const loaded = loadLibrary(machine)
  if (!loaded.ok && machine.env.CZMQ_LIBRARY) throw new SetupError(excerpt(loaded.problem))
  if (!loaded.ok) buildLibrary(machine)
  else if (loaded.output.trim() !== 'package' && !isNativeSettled(machine)) settleNative(machine)
}

/**
 * A file with the library's name proves nothing: it may be damaged, too old or for another processor.
 *
 * @param {import('./machine.mjs').Machine} machine
 */
function loadLibrary(machine) {
  return run(machine, process.execPath, ['-p', "require('./dist/index.cjs').library.origin"])
}

/**
 * In another process, so that setup itself needs nothing of scripts/prebuild.
 *
 * @param {import('./machine.mjs').Machine} machine
 */
export function buildLibrary(machine) {
  const { project: cwd, env } = machine
  const { status } = spawnSync(process.execPath, ['scripts/prebuild/local.mjs'], {
    cwd,
    env,
    stdio: 'inherit',
  })
  if (status !== 0)
    throw new SetupError(`libczmq is not installed, and could not be built. ${libraryCommand(machine)}`)
  const loaded = loadLibrary(machine)
  if (loaded.ok) return
  const advice = libraryCommand(machine)
  throw new SetupError(`libczmq was built, but does not load:\n${excerpt(loaded.problem)}\n${advice}`)
}
