// The project's own libczmq, which is built from the pinned sources if the system has none.

import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { listNativeFiles, ownLibraryFile } from '../compile/native.mjs'
import { findProgram, run, SetupError, shortenOutput } from './machine.mjs'
import { suggestInstallation } from './package-managers.mjs'

/** @typedef {import('./machine.mjs').Machine} Machine */

const STAMP_FILE = 'build/setup/library.stamp'
const PATCH_FOLDER = 'packages/native/patches'
const BUILD_PACKAGES = 'g++ make cmake autoconf automake libtool pkg-config dpkg-dev patch'

/**
 * Returns whether the library has been built from the current sources.
 *
 * @param {Machine} machine
 */
export function hasOwnLibrary(machine) {
  const stamp = join(machine.project, STAMP_FILE)
  const file = ownLibraryFile(machine)
  return existsSync(file) && existsSync(stamp) && readFileSync(stamp, 'utf8') === digestSources(machine)
}

/**
 * Returns whether a build is worth trying. The build itself reports any other missing tools.
 *
 * @param {Machine} machine
 */
export function canBuildLibrary(machine) {
  return machine.platform === 'linux' && ['apt-get', 'g++'].every((name) => findProgram(machine, name))
}

/**
 * Returns extra advice for the message about a missing libczmq, if installing the build tools would be
 * enough.
 *
 * @param {Machine} machine
 */
export function suggestOwnLibrary(machine) {
  if (machine.platform !== 'linux' || findProgram(machine, 'apt-get') === null) return ''
  return `\nczmq can also build its own libczmq without root, if these packages are installed: ${BUILD_PACKAGES}`
}

/**
 * Builds the library in a child process, so that setup itself does not import scripts/prebuild. czmq must
 * already be compiled.
 *
 * @param {Machine} machine
 */
export function buildLibrary(machine) {
  const { project: cwd, env } = machine
  const advice = suggestInstallation(['library'], machine)
  const { status } = spawnSync(process.execPath, ['scripts/prebuild/local.mjs'], {
    cwd,
    env,
    stdio: 'inherit',
  })
  if (status !== 0) throw new SetupError(`libczmq is not installed, and could not be built. ${advice}`)
  const loaded = loadLibrary(machine)
  if (!loaded.ok)
    throw new SetupError(`libczmq was built, but does not load:\n${shortenOutput(loaded.problem)}\n${advice}`)
  const stamp = join(machine.project, STAMP_FILE)
  mkdirSync(dirname(stamp), { recursive: true })
  writeFileSync(stamp, digestSources(machine))
}

/**
 * Loads the library in a child process, which prints its origin. A library that exists may still be damaged,
 * too old or for another processor.
 *
 * @param {Machine} machine
 */
export function loadLibrary(machine) {
  return run(machine, process.execPath, ['-p', "require('./dist/index.cjs').library.origin"])
}

/** @param {Machine} machine */
function digestSources(machine) {
  const folder = join(machine.project, PATCH_FOLDER)
  const names = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : []
  const patches = names.filter((name) => name.endsWith('.patch')).map((name) => `${PATCH_FOLDER}/${name}`)
  const hash = createHash('sha256')
  for (const file of [...listNativeFiles(machine), ...patches.sort()])
    hash.update(file).update(readFileSync(join(machine.project, file)))
  return hash.digest('hex')
}
