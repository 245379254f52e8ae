// Creates the tarballs of czmq, of the packages built on it, and of the native packages. They are packed from
// modified copies: for example, only czmq's published package.json depends on the native packages.

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { findTypesPath } from '../../compile/entries.mjs'
import { listNativeFiles } from '../../compile/native.mjs'
import { WORKSPACE_PACKAGES } from '../../compile/own-packages.mjs'
import { BUILD_OUTPUTS } from '../../prebuild/cache.mjs'
import { packageFolder } from '../../prebuild/folders.mjs'
import { findStaleReason } from '../../prebuild/recipe.mjs'
import { targets } from '../../prebuild/targets.mjs'
import { run, SetupError, shortenOutput } from '../../setup/machine.mjs'
import { findFilesUrl, inheritLinks } from '../links.mjs'
import { findDeclarations } from './declarations.mjs'
import { adaptDocuments } from './documents.mjs'
import { copySourceFiles } from './source-files.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {{ name: string, file: string, bytes: number, entries: string[] }} Tarball */
/**
 * @typedef {object} LocalOptions
 * @property {string[]} [compiledFiles] files and folders for czmq's tarball, relative to the clone
 * @property {boolean} [hasNativePeers] whether czmq declares the native packages as optional peer dependencies
 */

const CZMQ = { name: 'czmq', folder: '.' }
const CZMQ_DOCUMENTS = ['README.md', 'CHANGELOG.md', 'SECURITY.md', 'LICENSE', 'docs/guide', 'examples']
const WORKSPACE_DOCUMENTS = ['README.md', 'docs']
/** The fields of package.json that only the repository needs. */
const REPOSITORY_FIELDS = ['scripts', 'devDependencies', 'files', 'workspaces']
const SOURCE_MAP_COMMENT = /\n\/\/# sourceMappingURL=.*\n?$/

/**
 * @param {Machine} machine
 * @param {typeof targets} [chosen] the targets whose native packages are packed
 * @returns {Tarball[]} the tarballs, with czmq first
 */
export function packTarballs(machine, chosen = targets) {
  const natives = findBuiltPackages(machine, chosen)
  if (natives.length === 0 && chosen.length > 0)
    throw new SetupError('no native package has been built; run: npm run build:prebuilt')
  return packAll(machine, join(machine.project, 'build/pack'), natives, {})
}

/**
 * Packs the four packages for this machine only. czmq's tarball contains the clone's compiled files, and
 * depends on no native package.
 *
 * @param {Machine} machine
 * @param {LocalOptions} options
 * @returns {Tarball[]}
 */
export function packLocalTarballs(machine, options) {
  return packAll(machine, join(machine.project, 'build/pack-local'), [], options)
}

/**
 * Packs a native package that has been built.
 *
 * @param {Machine} machine
 * @param {{ name: string }} target
 * @returns {Tarball}
 */
export function packNativeTarball(machine, target) {
  const folder = join(machine.project, 'build/pack-native')
  rmSync(folder, { recursive: true, force: true })
  const native = { name: `@czmq/native-${target.name}`, path: packageFolder(machine, target) }
  return pack(machine, stageNative(machine, native, folder), folder)
}

/**
 * @param {Machine} machine
 * @param {string} folder receives the tarballs, and is emptied first
 * @param {{ name: string, path: string }[]} natives
 * @param {LocalOptions} options
 */
function packAll(machine, folder, natives, { compiledFiles = [], hasNativePeers }) {
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(join(folder, 'czmq'), { recursive: true })
  stageCzmq(machine, join(folder, 'czmq'), natives)
  if (hasNativePeers) addNativePeers(join(folder, 'czmq/package.json'))
  for (const file of compiledFiles)
    cpSync(join(machine.project, file), join(folder, 'czmq', file), { recursive: true })
  const others = WORKSPACE_PACKAGES.map((each) => stageWorkspace(machine, each, folder))
  const staged = [
    join(folder, 'czmq'),
    ...others,
    ...natives.map((each) => stageNative(machine, each, folder)),
  ]
  return staged.map((path) => pack(machine, path, folder))
}

/** @param {string} file czmq's staged package.json */
function addNativePeers(file) {
  const names = targets.map(({ name }) => `@czmq/native-${name}`)
  const manifest = {
    ...readJson(file),
    peerDependencies: Object.fromEntries(names.map((name) => [name, '*'])),
    peerDependenciesMeta: Object.fromEntries(names.map((name) => [name, { optional: true }])),
  }
  writeFileSync(file, `${JSON.stringify(manifest, null, 2)}\n`)
}

/**
 * @param {Machine} machine
 * @param {import('../../compile/own-packages.mjs').OwnPackage} other
 * @param {string} parent
 * @returns {string} the staged folder
 */
function stageWorkspace(machine, other, parent) {
  const source = join(machine.project, other.folder)
  const folder = join(parent, basename(other.folder))
  cpSync(join(source, 'dist'), join(folder, 'dist'), {
    recursive: true,
    // Python writes __pycache__ beside the runtime whenever an engine has run.
    filter: (path) => !path.endsWith('.map') && basename(path) !== '__pycache__',
  })
  for (const name of readdirSync(join(folder, 'dist/bundle'))) {
    const file = join(folder, 'dist/bundle', name)
    writeFileSync(file, readFileSync(file, 'utf8').replace(SOURCE_MAP_COMMENT, '\n'))
  }
  cpSync(join(machine.project, 'LICENSE'), join(folder, 'LICENSE'))
  stageDocuments(machine, other, folder)
  stageManifest(machine, other.folder, folder)
  return folder
}

/**
 * @param {Machine} machine
 * @param {{ name: string, path: string }} native
 * @param {string} parent
 * @returns {string} the staged folder
 */
function stageNative(machine, { name, path }, parent) {
  const [source, folder] = [`packages/${basename(path)}`, join(parent, basename(path))]
  for (const each of BUILD_OUTPUTS) cpSync(join(path, each), join(folder, each), { recursive: true })
  copySourceFiles(machine, { name, folder: source }, ['README.md'], folder)
  stageManifest(machine, source, folder)
  return folder
}

/**
 * Copies the documents and examples of a package, as they are published.
 *
 * @param {Machine} machine
 * @param {{ name: string, folder: string }} own
 * @param {string} folder the staged package
 */
export function stageDocuments(machine, own, folder) {
  copySourceFiles(machine, own, own.name === CZMQ.name ? CZMQ_DOCUMENTS : WORKSPACE_DOCUMENTS, folder)
  const url = findFilesUrl(readJson(join(machine.project, 'package.json')))
  adaptDocuments(folder, join(machine.project, own.folder), url && `${url}${own.folder}/`)
}

/**
 * @param {Machine} machine
 * @param {string} source the package's folder, relative to the project
 * @param {string} folder the staged package
 */
function stageManifest(machine, source, folder) {
  const manifest = readJson(join(machine.project, source, 'package.json'))
  const links = inheritLinks(readJson(join(machine.project, 'package.json')), source)
  for (const each of REPOSITORY_FIELDS) delete manifest[each]
  for (const [field, value] of Object.entries(links)) manifest[field] ??= value
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
}

/**
 * Returns the native packages that have been built, and prints a line for each missing one. Throws if a
 * binary is stale.
 *
 * @param {Machine} machine
 * @param {typeof targets} [chosen]
 * @returns {{ name: string, path: string }[]}
 */
export function findBuiltPackages(machine, chosen = targets) {
  const { version } = readJson(join(machine.project, 'package.json'))
  const packages = chosen.map((target) => {
    const path = packageFolder(machine, target)
    return {
      target,
      path,
      isBuilt: existsSync(join(path, 'czmq.node')),
      ...readJson(join(path, 'package.json')),
    }
  })
  for (const { name } of packages.filter(({ isBuilt }) => !isBuilt))
    machine.say(`Not packed, because it is not built: ${name}`)
  return packages
    .filter(({ isBuilt }) => isBuilt)
    .map(({ target, path, name, version: own }) => {
      if (own !== version) throw new SetupError(`${name} has version ${own}, czmq has ${version}`)
      const problem = findStaleReason(machine, target, path)
      if (problem !== null)
        throw new SetupError(
          `${name} is stale: ${problem}; run: npm run build:prebuilt -- --target ${target.name}`,
        )
      machine.say(`Packed: ${name}`)
      return { name, path }
    })
}

/**
 * @param {Machine} machine
 * @param {string} folder
 * @param {{ name: string }[]} natives
 */
function stageCzmq(machine, folder, natives) {
  stageDocuments(machine, CZMQ, folder)
  const programs = readdirSync(join(machine.project, 'dist')).filter((name) => /\.c?js$/.test(name))
  const manifest = readJson(join(machine.project, 'package.json'))
  const modules = listEntries(manifest)
  const dist = join(machine.project, 'dist')
  const types = modules.flatMap((each) =>
    findDeclarations(join(dist, 'types'), `${findTypesPath(dist, each)}.d.ts`),
  )
  const entries = modules.flatMap((each) => [`${each}.d.ts`, `${each}.d.cts`])
  const typeFiles = ['package.json', ...types].map((each) => `types/${each}`)
  for (const each of new Set([...programs, ...entries, ...typeFiles])) {
    const target = join(folder, 'dist', each)
    mkdirSync(dirname(target), { recursive: true })
    // Remove the references to source maps, which are useless because the package does not contain the
    // sources
    writeFileSync(
      target,
      readFileSync(join(machine.project, 'dist', each), 'utf8').replace(SOURCE_MAP_COMMENT, '\n'),
    )
  }
  // Include the addon's sources, so that users without a native package can compile them: npm explore czmq --
  // npm run build:native
  copySourceFiles(machine, CZMQ, [...listNativeFiles(machine), 'native/binding.gyp'], folder)
  const scripts = { 'build:native': manifest.scripts['build:native'] }
  for (const each of REPOSITORY_FIELDS) delete manifest[each]
  manifest.scripts = scripts
  manifest.optionalDependencies = Object.fromEntries(natives.map(({ name }) => [name, manifest.version]))
  // Rewrite `sideEffects`, which lists source files in the repository. In dist, only the executable scripts
  // have side effects
  const libraryModules = [...modules, 'later']
  manifest.sideEffects = programs
    .filter((each) => !libraryModules.includes(each.replace(/\.c?js$/, '')))
    .map((each) => `./dist/${each}`)
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
}

/**
 * Returns the names of the package's entry modules.
 *
 * @param {{ exports: Record<string, string | { default: string }> }} manifest
 * @returns {string[]}
 */
function listEntries({ exports }) {
  return Object.values(exports).flatMap((each) =>
    typeof each === 'object' ? [basename(each.default, '.js')] : [],
  )
}

/**
 * @param {Machine} machine
 * @param {string} folder
 * @param {string} destination
 * @returns {Tarball}
 */
function pack(machine, folder, destination) {
  const options = ['--json', '--ignore-scripts', '--pack-destination', destination]
  const outcome = run(machine, 'npm', ['pack', folder, ...options])
  if (!outcome.ok) throw new SetupError(`npm pack failed:\n${shortenOutput(outcome.problem)}`)
  // npm 12 prints an object by package name, and earlier versions an array
  const [{ name, filename, size, files }] = Object.values(JSON.parse(outcome.output))
  const entries = files.map((/** @type {{ path: string }} */ { path }) => path)
  return { name, file: join(destination, filename), bytes: size, entries }
}

/** @param {string} path */
function readJson(path) {
  return JSON.parse(readFileSync(path, 'utf8'))
}
