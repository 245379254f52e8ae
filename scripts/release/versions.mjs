// Do all packages have one version, and depend on that version of each other?

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ownPackages } from '../compile/own-packages.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

/**
 * What is read of a package.json.
 *
 * @typedef {object} Manifest
 * @property {string} name
 * @property {string} version
 * @property {string} [license]
 * @property {Record<string, string>} [dependencies]
 * @property {Record<string, string>} [peerDependencies]
 * @property {Record<string, string>} [optionalDependencies]
 */

/**
 * @param {Machine} machine
 * @returns {Manifest[]} those of the repository, that of czmq first
 */
export function manifestsOf(machine) {
  const folders = ['.', ...ownPackages.map(({ folder }) => folder), ...nativeFolders(machine)]
  return folders.map((folder) =>
    JSON.parse(readFileSync(join(machine.project, folder, 'package.json'), 'utf8')),
  )
}

/** @param {Machine} machine */
function nativeFolders(machine) {
  return readdirSync(join(machine.project, 'packages'))
    .filter((name) => name.startsWith('native-'))
    .map((name) => `packages/${name}`)
}

/**
 * @param {Manifest[]} manifests that of czmq first
 * @returns {string[]}
 */
export function versionProblems(manifests) {
  const [{ version } = { version: '' }] = manifests
  const names = new Set(manifests.map(({ name }) => name))
  return manifests.flatMap((each) => [
    ...(each.version === version ? [] : [`${each.name} has version ${each.version}, czmq has ${version}`]),
    ...Object.entries(dependenciesOf(each))
      .filter(([name, range]) => names.has(name) && range !== version)
      .map(([name, range]) => `${each.name} needs ${name} ${range}, and not ${version}`),
    ...Object.keys(dependenciesOf(each))
      .filter((name) => isOwn(name) && !names.has(name))
      .map((name) => `${each.name} needs ${name}, which is not published with it`),
  ])
}

/** @param {Manifest} manifest */
export function dependenciesOf({ dependencies, peerDependencies, optionalDependencies }) {
  return { ...dependencies, ...peerDependencies, ...optionalDependencies }
}

/** @param {string} name */
function isOwn(name) {
  return name === 'czmq' || name.startsWith('@czmq/')
}

/**
 * Native packages without a file: users of these platforms would need a system library.
 *
 * @param {Machine} machine
 * @returns {string[]}
 */
export function missingNatives(machine) {
  return nativeFolders(machine)
    .filter((folder) => !existsSync(join(machine.project, folder, 'czmq.node')))
    .map((folder) => `${folder} is not built; run: npm run build:prebuilt -- --all`)
}
