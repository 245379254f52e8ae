// Builds and packs the four packages for this machine, and installs the tarballs in a user's project.

import { spawnSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs'
import { basename, join, relative, sep } from 'node:path'
import { build } from '../compile/build.mjs'
import { reportAddonProblem } from '../compile/native.mjs'
import { prepareInstallation } from '../setup/installation.mjs'
import { withLock } from '../setup/lock.mjs'
import { run, SetupError, shortenOutput } from '../setup/machine.mjs'
import { requireNode } from '../setup/node-version.mjs'
import { packLocalTarballs } from './pack/tarballs.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

/** The tarballs stay in the project, because its package.json and lock file refer to them. */
const TARBALL_FOLDER = 'czmq-tarballs'

const PRINT_LOADED_PATHS = `const { path, addon } = require('czmq').library
JSON.stringify({ library: path, addon: addon?.path })`

/**
 * Installs the packages in a project. This needs no root, and installs no system package.
 *
 * @param {Machine} machine
 * @param {string} folder the user's project
 * @param {string[]} npmOptions
 */
export function installInProject(machine, folder, npmOptions) {
  if (realpathSync(folder) === realpathSync(machine.project))
    throw new SetupError('this command installs in the current directory. Run it in your own project')
  requireNode(machine)
  /** @type {string[]} */
  let files = []
  withLock(machine, () => {
    prepareInstallation(machine)
    build(machine)
    machine.say(`Packing into ${TARBALL_FOLDER}`)
    files = packLocalTarballs(machine, findNativeFiles(machine)).map(({ file }) => copyTarball(file, folder))
  })
  runNpm(machine, folder, [...npmOptions, ...files])
  const { library, addon } = findLoadedFiles({ ...machine, project: folder })
  machine.say(`Installed czmq, @czmq/remote, @czmq/engine and @czmq/device\nlibczmq: ${library}`)
  machine.say(`Addon: ${addon ?? 'none'}`)
  if (addon === undefined) reportAddonProblem(machine)
}

/**
 * Returns the binaries that czmq loads from this clone: the addon, and czmq's own libczmq if it is used.
 *
 * @param {Machine} machine
 * @returns {string[]} paths relative to the clone
 */
function findNativeFiles(machine) {
  const paths = new Set(Object.values(findLoadedFiles(machine)))
  return [...paths]
    .map((path) => relative(machine.project, path))
    .filter((path) => path.startsWith(`native${sep}`))
}

/**
 * @param {Machine} machine
 * @returns {{ library: string, addon?: string }}
 */
function findLoadedFiles(machine) {
  const outcome = run(machine, process.execPath, ['-p', PRINT_LOADED_PATHS])
  if (!outcome.ok)
    throw new SetupError(`czmq does not load in ${machine.project}:\n${shortenOutput(outcome.problem)}`)
  return JSON.parse(outcome.output)
}

/**
 * @param {string} file
 * @param {string} folder the user's project
 * @returns {string} the path of the copy, as an argument for npm
 */
function copyTarball(file, folder) {
  const path = `./${TARBALL_FOLDER}/${basename(file)}`
  mkdirSync(join(folder, TARBALL_FOLDER), { recursive: true })
  copyFileSync(file, join(folder, path))
  return path
}

/**
 * @param {Machine} machine
 * @param {string} folder
 * @param {string[]} args
 */
function runNpm({ env }, folder, args) {
  // Without a package.json, npm would install in the nearest parent directory that has one
  const manifest = join(folder, 'package.json')
  if (!existsSync(manifest)) writeFileSync(manifest, '{\n  "private": true,\n  "type": "module"\n}\n')
  const { status } = spawnSync('npm', ['install', ...args], { cwd: folder, env, stdio: 'inherit' })
  if (status !== 0) throw new SetupError(`this command failed: npm install ${args.join(' ')}`)
}
