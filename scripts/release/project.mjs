// Reads and changes the user's project: its package.json, its lock file and its copies of the tarballs.

import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { SetupError } from '../setup/machine.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

/** The tarballs stay in the project, because its package.json and lock file refer to them. */
export const TARBALL_FOLDER = 'czmq-tarballs'

const DEPENDENCY_FIELDS = ['dependencies', 'devDependencies', 'optionalDependencies']
const NEW_MANIFEST = '{\n  "private": true,\n  "type": "module"\n}\n'
const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP']

/**
 * Returns the names of the dependencies in a project's package.json.
 *
 * @param {string} folder
 */
export function listDependencies(folder) {
  const file = join(folder, 'package.json')
  if (!existsSync(file)) return []
  try {
    // Like npm, accept a byte order mark
    const manifest = JSON.parse(readFileSync(file, 'utf8').trim())
    return DEPENDENCY_FIELDS.flatMap((field) => Object.keys(manifest[field] ?? {}))
  } catch (error) {
    throw new SetupError(`${file} cannot be read: ${error instanceof Error ? error.message : error}`)
  }
}

/**
 * Copies tarballs into the project, and installs them. If npm fails or is interrupted, and after a dry run,
 * the previous files are restored. If the new tarballs stayed, `npm ci` would fail, because the lock file has
 * the checksums of the previous tarballs.
 *
 * @param {Machine} machine its `project` is the user's project
 * @param {{ file: string, content: Buffer }[]} tarballs
 * @param {{ npmArgs: string[], unwanted: string[] }} options `unwanted` names the dependencies to remove
 * @returns {boolean} false after a dry run
 */
export function installTarballs(machine, tarballs, { npmArgs, unwanted }) {
  const copies = tarballs.map(({ file }) => pathOfCopy(file))
  const restore = backUp(machine.project, ['package.json', 'package-lock.json', ...copies])
  // Ignore these signals, so that this process can restore the files. Ctrl-C still stops npm
  const ignore = () => undefined
  for (const signal of STOP_SIGNALS) process.on(signal, ignore)
  let isInstalled = false
  try {
    mkdirSync(join(machine.project, TARBALL_FOLDER), { recursive: true })
    for (const { file, content } of tarballs) writeFileSync(join(machine.project, pathOfCopy(file)), content)
    prepareManifest(machine, unwanted)
    runNpm(machine, ['install', ...npmArgs, ...copies])
    isInstalled = !npmArgs.some((arg) => /^--dry-run(=true)?$/.test(arg))
    return isInstalled
  } finally {
    if (!isInstalled) restore()
    for (const signal of STOP_SIGNALS) process.off(signal, ignore)
  }
}

/** @param {string} tarball */
function pathOfCopy(tarball) {
  return `./${TARBALL_FOLDER}/${basename(tarball)}`
}

/**
 * Reads the files, and returns a function that restores them. That function deletes any of the files that did
 * not exist at the time of the backup.
 *
 * @param {string} folder
 * @param {string[]} names
 */
function backUp(folder, names) {
  const files = names
    .map((name) => join(folder, name))
    .map((path) => ({ path, content: existsSync(path) ? readFileSync(path) : null }))
  return () => {
    for (const { path, content } of files)
      if (content) writeFileSync(path, content)
      else rmSync(path, { force: true })
  }
}

/**
 * @param {Machine} machine
 * @param {string[]} unwanted
 */
function prepareManifest(machine, unwanted) {
  // Without a package.json, npm would install in the nearest parent directory that has one
  const manifest = join(machine.project, 'package.json')
  if (!existsSync(manifest)) writeFileSync(manifest, NEW_MANIFEST)
  // Remove unwanted native packages first, because `npm install` fails if one is for another platform
  const keys = unwanted.flatMap((name) => DEPENDENCY_FIELDS.map((field) => `${field}.${name}`))
  if (keys.length > 0) runNpm(machine, ['pkg', 'delete', ...keys])
}

/**
 * @param {Machine} machine
 * @param {string[]} args
 */
function runNpm({ env, project }, args) {
  const { status } = spawnSync('npm', args, { cwd: project, env, stdio: 'inherit' })
  if (status !== 0)
    throw new SetupError(
      `this command failed: npm ${args.join(' ')}\npackage.json, the lock file and the tarballs are unchanged.`,
    )
}
