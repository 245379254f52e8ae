// Decides whether a user's project gets the native package or the system's libczmq.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { listNativeFiles } from '../compile/native.mjs'
import { buildPackage } from '../prebuild/build.mjs'
import { chooseOwnTarget } from '../prebuild/local-target.mjs'
import { SetupError, shortenOutput } from '../setup/machine.mjs'
import { TARBALL_FOLDER } from './project/copies.mjs'
import { isNativePackage, readText } from './project/manifest.mjs'
import { evaluate, listDependencies } from './project.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {'native' | 'system'} LibraryKind */
/**
 * `target` is the native package, which has been built, or null for the system's library. `note` explains a
 * choice that the user did not make.
 *
 * @typedef {{ target: import('../prebuild/targets.mjs').Target | null, note?: string }} Choice
 */

const MODULE_FILE = 'native/module.c'
/** This runs in the project, because Yarn's Plug'n'Play keeps packages in archives. */
const READ_INSTALLED_FILES = `(files) => {
  const folder = path.dirname(require.resolve('czmq/package.json'))
  const read = (file) => (fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '')
  return JSON.stringify(Object.fromEntries(files.map((file) => [file, read(path.join(folder, file))])))
}`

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
  return listDependencies(folder).filter(isNativePackage)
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
  const expression = "require('czmq').library.origin"
  const { ok, output } = evaluate({ ...machine, project: folder }, expression, { CZMQ_LIBRARY: '' })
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
  const files = listNativeFiles(machine)
  const expression = `(${READ_INSTALLED_FILES})(${JSON.stringify(files)})`
  const { ok, output } = evaluate({ ...machine, project: folder }, expression)
  if (!ok) throw new SetupError('--native-only needs a project in which czmq is installed')
  /** @type {Record<string, string>} */
  const installed = JSON.parse(output)
  const problem = "the project's czmq is from another commit than this clone"
  const advice =
    'Check out that commit, or update all packages with --library=native instead of --native-only.'
  if (
    parseInterfaceVersion(installed[MODULE_FILE]) !==
    parseInterfaceVersion(readText(machine.project, MODULE_FILE))
  )
    machine.say(`Warning: ${problem}, and cannot load this addon. ${advice}`)
  else if (files.some((file) => installed[file] !== readText(machine.project, file)))
    machine.say(`Warning: ${problem}. ${advice}`)
}

/** @param {string} source */
function parseInterfaceVersion(source = '') {
  return /INTERFACE_VERSION = (\d+)/.exec(source)?.[1]
}
