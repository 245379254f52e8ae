// Compiles the addon in native/ with node-gyp-build whenever its sources have changed.

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { findProgram, run, shortenOutput } from '../setup/machine.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

const NATIVE_FOLDER = 'native'
const ADDON_FILE = 'native/build/Release/czmq.node'
const STAMP_FILE = 'build/setup/native.stamp'
const PROBLEM_FILE = 'build/setup/native.problem'

/**
 * Returns the addon's C sources and headers.
 *
 * @param {Machine} machine
 */
export function listNativeFiles(machine) {
  const path = join(machine.project, NATIVE_FOLDER)
  const names = existsSync(path) ? readdirSync(path, { recursive: true, encoding: 'utf8' }) : []
  return names
    .map((name) => `${NATIVE_FOLDER}/${name.replaceAll('\\', '/')}`)
    .filter((file) => /\.[ch]$/.test(file) && !file.startsWith(`${NATIVE_FOLDER}/build/`))
    .sort()
}

/**
 * Returns the addon's C sources.
 *
 * @param {Machine} machine
 */
export function listNativeSources(machine) {
  return listNativeFiles(machine).filter((file) => file.endsWith('.c'))
}

/**
 * Returns whether the addon is up to date, or setup has already reported why it cannot be built.
 *
 * @param {Machine} machine
 */
export function isAddonBuildCurrent(machine) {
  if (listNativeSources(machine).length === 0) return true
  const state = readProjectFile(machine, STAMP_FILE)
  if (findMissingTool(machine) !== null) return state === 'missing'
  return (
    state === `failed ${digestSources(machine)}` ||
    (state === digestSources(machine) && existsSync(join(machine.project, ADDON_FILE)))
  )
}

/**
 * Compiles the addon if possible. A failure is only reported, because sockets can use poll(2) instead.
 *
 * @param {Machine} machine
 */
export function tryBuildAddon(machine) {
  const { state, problem } = attemptBuild(machine)
  writeProjectFile(machine, PROBLEM_FILE, problem)
  writeProjectFile(machine, STAMP_FILE, state)
  reportAddonProblem(machine)
}

/**
 * Returns the path of the project's own libczmq, which contains the addon.
 *
 * @param {Machine} machine
 */
export function ownLibraryFile({ project, platform, arch }) {
  return join(project, `native/prebuilds/${platform}-${arch}/czmq.node`)
}

/**
 * Prints why the addon could not be built, if it is missing.
 *
 * @param {Machine} machine
 */
export function reportAddonProblem(machine) {
  const problem = readProjectFile(machine, PROBLEM_FILE)
  if (problem !== '' && !existsSync(ownLibraryFile(machine))) machine.say(problem)
}

/** @param {Machine} machine */
function attemptBuild(machine) {
  const effect = 'sockets use poll(2), which is somewhat slower'
  const missing = findMissingTool(machine)
  if (missing !== null)
    return { state: 'missing', problem: `Without ${missing} the addon is not built; ${effect}` }
  machine.say('Building the addon')
  const output = compileAddon(machine)
  if (output === null) return { state: digestSources(machine), problem: '' }
  const problem = `The addon does not compile here; ${effect}:\n${shortenOutput(output)}`
  return { state: `failed ${digestSources(machine)}`, problem }
}

/**
 * @param {Machine} machine
 * @returns {string | null} the error output, or null on success
 */
function compileAddon(machine) {
  const outcome = run(machine, 'npm', ['run', '--silent', 'build:native'], {
    // Use the installed headers instead of downloading them
    npm_config_nodedir: dirname(dirname(String(machine.nodeHeaders))),
    JOBS: 'max',
    // node-gyp would link with a C++ compiler, which need not be installed
    LINK: 'cc',
  })
  return outcome.ok ? null : outcome.problem
}

/**
 * @param {Machine} machine
 * @returns {string | null}
 */
function findMissingTool(machine) {
  if (machine.platform === 'win32') return 'support for Windows'
  if (findProgram(machine, 'cc') === null) return 'a C compiler'
  const tool = ['make', 'python3'].find((name) => findProgram(machine, name) === null)
  if (tool !== undefined) return tool
  return machine.nodeHeaders === null ? "Node's headers (include/node/node_api.h)" : null
}

/** @param {Machine} machine */
function digestSources(machine) {
  const hash = createHash('sha256').update(machine.nodeVersion)
  for (const file of [...listNativeFiles(machine), `${NATIVE_FOLDER}/binding.gyp`])
    hash.update(file).update(readFileSync(join(machine.project, file)))
  return hash.digest('hex')
}

/**
 * @param {Machine} machine
 * @param {string} file
 */
function readProjectFile(machine, file) {
  const path = join(machine.project, file)
  return existsSync(path) ? readFileSync(path, 'utf8') : ''
}

/**
 * @param {Machine} machine
 * @param {string} file
 * @param {string} text
 */
function writeProjectFile(machine, file, text) {
  const path = join(machine.project, file)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}
