// What npm runs as `prepare`, above all when czmq is installed from a git URL. It builds only czmq, and installs no system package.

import { build } from '../compile/build.mjs'
import { isNativeSettled, settleNative } from '../compile/native.mjs'
import { excerpt, SetupError } from './machine.mjs'
import { buildLibrary, loadLibrary } from './own-library.mjs'
import { arePackagesInstalled, installPackages } from './packages.mjs'

/** @param {import('./machine.mjs').Machine} machine */
export function prepareInstallation(machine) {
  if (!arePackagesInstalled(machine)) installPackages(machine)
  build(machine, 'czmq')
  const loaded = loadLibrary(machine)
  if (!loaded.ok && machine.env.CZMQ_LIBRARY) throw new SetupError(excerpt(loaded.problem))
  if (!loaded.ok) buildLibrary(machine)
  else if (loaded.output.trim() !== 'package' && !isNativeSettled(machine)) settleNative(machine)
}
