// Decides whether a user's project gets the native package or the system's libczmq.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { listNativeFiles } from '../compile/native.mjs'
import { buildPackage } from '../prebuild/build.mjs'
import { chooseOwnTarget } from '../prebuild/local-target.mjs'
import { run, SetupError, shortenOutput } from '../setup/machine.mjs'
import { listDependencies, TARBALL_FOLDER } from './project.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {'native' | 'system'} LibraryKind */
/**
 * `target` is the native package, which has been built, or null for the system's library. `note` explains a
 * choice that the user did not make.
 *
 * @typedef {{ target: import('../prebuild/targets.mjs').Target | null, note?: string }} Choice
 */

const KEPT_NOTES = {
  native: "The project keeps the patched library. To change to the system's, add --library=system.",
  system: 'The project had no native package, and gets none. To install it, add --library=native.',
}

/**
 * Chooses the library, and builds the native package if that is the choice. Throws if the build fails, unless
 * the project has no czmq yet and no library was requested. Such a project gets the system's library instead.
 *
 * @param {Machine} machine
 * @param {string} folder the user's project
 * @param {LibraryKind | undefined} requested
 * @returns {Choice}
 */
export function chooseLibrary(machine, folder, requested) {
  const kind = requested ?? findCurrentKind(machine, folder)
  const kept = kind && !requested ? { note: KEPT_NOTES[kind] } : {}
  if (kind === 'system') return { target: null, ...kept }
  try {
    const target = chooseOwnTarget(machine)
    buildPackage(machine, target)
    return { target, ...kept }
  } catch (error) {
    // System errors also count as a failed build. For example, the cache folder may be read-only
    if (!(error instanceof SetupError || (error instanceof Error && 'syscall' in error))) throw error
    const problem = `The native package could not be built: ${shortenOutput(error.message)}`
    if (kind === 'native')
      throw new SetupError(
        `${problem}\nThe project is unchanged. For the system's library, use --library=system.`,
      )
    return { target: null, note: `${problem}\nOnce that is fixed, run this command with --library=native.` }
  }
}

/**
 * Returns the names of the native packages in a project's package.json.
 *
 * @param {string} folder
 */
export function listNativeDependencies(folder) {
  return listDependencies(folder).filter((name) => name.startsWith('@czmq/native-'))
}

/**
 * @param {Machine} machine
 * @param {string} folder
 * @returns {LibraryKind | undefined} undefined if the project has no czmq yet
 */
function findCurrentKind(machine, folder) {
  if (listNativeDependencies(folder).length > 0) return 'native'
  const isDeclared = listDependencies(folder).some((name) => name === 'czmq' || name.startsWith('@czmq/'))
  // npm writes .package-lock.json last, so czmq is listed there only if its installation was completed
  const isComplete = readText(folder, 'node_modules/.package-lock.json').includes('"node_modules/czmq"')
  const isLeftover = !isComplete && existsSync(join(folder, TARBALL_FOLDER))
  if (!isDeclared && (isLeftover || !existsSync(join(folder, 'node_modules/czmq')))) return undefined
  const args = ['-p', "require('czmq').library.origin"]
  const { ok, output } = run({ ...machine, project: folder }, process.execPath, args, { CZMQ_LIBRARY: '' })
  if (ok) return output.trim() === 'package' ? 'native' : 'system'
  return readText(folder, 'package-lock.json').includes('"node_modules/@czmq/native-') ? 'native' : 'system'
}

/**
 * Warns if the addon's sources differ between the project's czmq and the clone. Throws if the project has no
 * czmq.
 *
 * @param {Machine} machine
 * @param {string} folder the user's project
 */
export function checkSameAddon(machine, folder) {
  const args = ['-p', "path.dirname(require.resolve('czmq/package.json'))"]
  const { ok, output } = run({ ...machine, project: folder }, process.execPath, args)
  if (!ok) throw new SetupError('--native-only needs a project in which czmq is installed')
  const installed = output.trim()
  const problem = "the project's czmq is from another commit than this clone"
  const advice =
    'Check out that commit, or update all packages with --library=native instead of --native-only.'
  if (readInterfaceVersion(installed) !== readInterfaceVersion(machine.project))
    machine.say(`Warning: ${problem}, and cannot load this addon. ${advice}`)
  else if (
    listNativeFiles(machine).some((file) => readText(installed, file) !== readText(machine.project, file))
  )
    machine.say(`Warning: ${problem}. ${advice}`)
}

/** @param {string} folder */
function readInterfaceVersion(folder) {
  return /INTERFACE_VERSION = (\d+)/.exec(readText(folder, 'native/module.c'))?.[1]
}

/**
 * @param {string} folder
 * @param {string} name
 * @returns {string} empty if the file does not exist
 */
function readText(folder, name) {
  const file = join(folder, name)
  return existsSync(file) ? readFileSync(file, 'utf8') : ''
}
