// Copies the files that a package takes from the source tree. Other files may lie among them, such as the keys
// that the deployment guide creates, and must never get into a tarball.

import { cpSync, existsSync, lstatSync, readdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { run } from '../../setup/machine.mjs'
import { formatFileList } from '../tree.mjs'
import { isExpectedFile } from './contents.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */

/**
 * Copies the files that git tracks, and prints the names of the untracked files. Without git, it copies the
 * files whose names the package is expected to have.
 *
 * @param {Machine} machine
 * @param {{ name: string, folder: string }} own the package, with its folder relative to the project
 * @param {string[]} paths files and folders, relative to the package
 * @param {string} destination
 */
export function copySourceFiles(machine, { name, folder }, paths, destination) {
  const source = join(machine.project, folder)
  const tracked = listTrackedFiles(machine, folder)
  const isPacked = (/** @type {string} */ path) => tracked?.has(path) ?? isExpectedFile(name, path)
  const files = paths.flatMap((path) => listFiles(source, path))
  for (const path of files.filter(isPacked)) cpSync(join(source, path), join(destination, path))
  // Do not report a .gitignore, because npm never packs that file anyway
  const others = files.filter((path) => !isPacked(path) && basename(path) !== '.gitignore')
  const reason = tracked ? 'git does not track them' : 'they are unknown, and git cannot be asked'
  if (others.length > 0) machine.say(`Not packed into ${name}, because ${reason}: ${formatFileList(others)}`)
}

/**
 * @param {Machine} machine
 * @param {string} folder
 * @returns {Set<string> | null} paths relative to the folder; null without git
 */
function listTrackedFiles(machine, folder) {
  // Without its own .git, the source tree may be inside another repository, which git would use instead
  if (!existsSync(join(machine.project, '.git'))) return null
  const { ok, output } = run(machine, 'git', ['-C', folder, 'ls-files', '-z'])
  return ok && output !== '' ? new Set(output.split('\0')) : null
}

/**
 * Lists the regular files at or below a path, without following links.
 *
 * @param {string} source
 * @param {string} path
 * @returns {string[]}
 */
function listFiles(source, path) {
  const stats = lstatSync(join(source, path), { throwIfNoEntry: false })
  if (!stats?.isDirectory()) return stats?.isFile() ? [path] : []
  return readdirSync(join(source, path))
    .filter((name) => name !== 'node_modules')
    .flatMap((name) => listFiles(source, `${path}/${name}`))
}
