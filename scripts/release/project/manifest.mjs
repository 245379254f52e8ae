// Reads and edits the package.json of the user's project.

import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SetupError } from '../../setup/machine.mjs'

/** @typedef {'dependencies' | 'devDependencies' | 'optionalDependencies'} Field */
/**
 * @typedef {Partial<Record<Field, Record<string, string>>> & {
 *   packageManager?: string,
 *   devEngines?: { packageManager?: { name?: string } },
 *   workspaces?: string[] | { packages?: string[] },
 * }} Manifest
 */

/** @type {Field[]} */
const DEPENDENCY_FIELDS = ['dependencies', 'devDependencies', 'optionalDependencies']

/**
 * @param {string} folder
 * @param {string} name
 * @returns {string} empty if the file does not exist
 */
export function readText(folder, name) {
  const file = join(folder, name)
  return existsSync(file) ? readFileSync(file, 'utf8') : ''
}

/**
 * @param {string} folder
 * @returns {Manifest} empty if the folder has no package.json
 */
export function readManifest(folder) {
  try {
    // Like npm, accept a byte order mark
    return { ...JSON.parse(readText(folder, 'package.json').trim() || '{}') }
  } catch (error) {
    const reason = error instanceof Error ? error.message : error
    throw new SetupError(`${join(folder, 'package.json')} cannot be read: ${reason}`)
  }
}

/**
 * Returns the sources of all dependencies, by name.
 *
 * @param {string} folder
 * @returns {Record<string, string>}
 */
export function readDependencies(folder) {
  const manifest = readManifest(folder)
  return Object.assign({}, ...DEPENDENCY_FIELDS.map((field) => manifest[field]))
}

/** @param {string} name */
export function isNativePackage(name) {
  return name.startsWith('@czmq/native-')
}

/**
 * Adds or replaces a dependency.
 *
 * @param {string} folder
 * @param {{ name: string, source: string, field?: Field | undefined }} dependency without `field`, an existing
 *   dependency stays in its field
 * @returns {boolean} whether the file has changed
 */
export function setDependency(folder, { name, source, field }) {
  return editManifest(folder, (manifest) => {
    const chosen = field ?? DEPENDENCY_FIELDS.find((each) => manifest[each]?.[name]) ?? 'dependencies'
    for (const each of DEPENDENCY_FIELDS) if (each !== chosen) delete manifest[each]?.[name]
    const entries = Object.entries({ ...manifest[chosen], [name]: source })
    manifest[chosen] = Object.fromEntries(entries.sort(([one], [other]) => one.localeCompare(other, 'en')))
  })
}

/**
 * Makes all native packages optional. Otherwise, the project could not be installed on another platform.
 *
 * @param {string} folder
 * @returns {boolean} whether the file has changed
 */
export function makeNativePackagesOptional(folder) {
  return Object.entries(readDependencies(folder))
    .filter(([name]) => isNativePackage(name))
    .map(([name, source]) => setDependency(folder, { name, source, field: 'optionalDependencies' }))
    .includes(true)
}

/**
 * Keeps the file's indentation and line endings.
 *
 * @param {string} folder
 * @param {(manifest: Manifest) => void} edit
 */
function editManifest(folder, edit) {
  const manifest = readManifest(folder)
  const before = JSON.stringify(manifest)
  edit(manifest)
  if (JSON.stringify(manifest) === before) return false
  const [, newline = '\n', indent = '  '] = /(\r?\n)([ \t]+)"/.exec(readText(folder, 'package.json')) ?? []
  const text = `${JSON.stringify(manifest, null, indent)}\n`
  writeFileSync(join(folder, 'package.json'), text.replaceAll('\n', newline))
  return true
}
