// Our changes to the libraries: packages/native/patches/<source>/*.patch. The first line of a patch describes
// it for users. The files that we add to libzmq are not in patches, but in packages/native/libzmq.

import { globSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join, sep } from 'node:path'
import { run, SetupError } from '../setup/machine.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/**
 * @typedef {object} Patch
 * @property {string} source the name of the folder that it applies to
 * @property {string} path relative to the project
 * @property {string} text
 */

export const PATCH_FOLDER = 'packages/native/patches'
const ADDED_FOLDER = 'packages/native/libzmq'

/**
 * Returns our own C++ files, which the build copies to libzmq's folder `src`.
 *
 * @param {Machine} machine
 * @returns {{ path: string, text: string }[]} with paths relative to the project
 */
export function readAddedFiles({ project }) {
  return globSync('*.[ch]pp', { cwd: join(project, ADDED_FOLDER) })
    .sort()
    .map((name) => `${ADDED_FOLDER}/${name}`)
    .map((path) => ({ path, text: readFileSync(join(project, path), 'utf8') }))
}

/**
 * @param {Machine} machine
 * @returns {Patch[]} in the order in which they are applied
 */
export function readPatches({ project }) {
  return readdirSync(join(project, PATCH_FOLDER), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.patch'))
    .map((name) => `${PATCH_FOLDER}/${name.replace(sep, '/')}`)
    .sort()
    .map((path) => ({
      source: basename(dirname(path)),
      path,
      text: readFileSync(join(project, path), 'utf8'),
    }))
}

/**
 * Applies all patches. A patch that does not apply exactly stops the build, so that it is reviewed for each
 * new version of its library.
 *
 * @param {Machine} machine
 * @param {string} folder the folder with the unpacked sources
 */
export function applyPatches(machine, folder) {
  for (const patch of readPatches(machine)) applyPatch(machine, patch, join(folder, patch.source))
}

/**
 * @param {Machine} machine
 * @param {Patch} patch
 * @param {string} folder the folder of the patch's source
 */
export function applyPatch(machine, { path, text }, folder) {
  const outcome = run(
    machine,
    'patch',
    [
      ...['--force', '--fuzz=0', '--strip=1'],
      ...[`--directory=${folder}`, `--input=${join(machine.project, path)}`],
    ],
    { LC_ALL: 'C' },
  )
  if (!outcome.ok) throw new SetupError(`${path} does not apply:\n${outcome.problem}`)
  // A hunk at another line leaves a backup. The BSD patch of macOS may lack GNU's option against that
  for (const file of listChangedFiles(text)) rmSync(join(folder, `${file}.orig`), { force: true })
}

/** @param {string} text of a patch */
export function listChangedFiles(text) {
  return [...text.matchAll(/^\+\+\+ b\/(.+)$/gm)].map(([, file]) => file)
}

/**
 * Returns the entry of a patch in versions.json.
 *
 * @param {Patch} patch
 */
export function describePatch({ source, text }) {
  return { package: source, file: listChangedFiles(text).join(', '), why: text.slice(0, text.indexOf('\n')) }
}
