// Compiles each package to its dist/, when its sources have changed.

import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { run, SetupError } from '../setup/machine.mjs'
import { writeEntries } from './entries.mjs'
import { WORKSPACE_PACKAGES } from './own-packages.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {{ title: string, sources: string, config: string, output: string, inputs: string[], bundlers: string[][], manifest: string }} Target */

const COMMON_INPUTS = [
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.build.json',
  'src',
  'packages/shared/src',
]

const COMPILER = 'node_modules/typescript-7/bin/tsc'
const BUNDLER_FOLDER = 'scripts/compile/bundle'
const ENTRIES_SCRIPT = 'scripts/compile/entries.mjs'

/** @param {import('./own-packages.mjs').OwnPackage} own */
const listInputs = ({ folder, bundle, sources = ['src'] }) => [
  ...['package.json', 'tsconfig.build.json', ...sources].map((name) => `${folder}/${name}`),
  ...(bundle ? [bundle] : []),
]

/** @type {Target[]} */
const TARGETS = [
  {
    title: 'czmq',
    sources: 'src',
    config: 'tsconfig.build.json',
    output: 'dist',
    inputs: [...COMMON_INPUTS, BUNDLER_FOLDER, ENTRIES_SCRIPT],
    bundlers: [[`${BUNDLER_FOLDER}/main.mjs`]],
    manifest: 'package.json',
  },
  ...WORKSPACE_PACKAGES.map(({ name, folder, bundle }, index) => ({
    title: name,
    sources: `${folder}/src`,
    config: `${folder}/tsconfig.build.json`,
    output: `${folder}/dist`,
    // Each package is compiled against the packages before it.
    inputs: [
      ...COMMON_INPUTS,
      ...WORKSPACE_PACKAGES.slice(0, index + 1).flatMap(listInputs),
      BUNDLER_FOLDER,
      ENTRIES_SCRIPT,
    ],
    bundlers: [[`${BUNDLER_FOLDER}/package.mjs`, folder], ...(bundle ? [[bundle]] : [])],
    manifest: `${folder}/package.json`,
  })),
]

/**
 * @param {Machine} machine
 * @param {string} [only] the title of the one target to check
 * @returns {boolean}
 */
export function isBuilt(machine, only) {
  return selectTargets(only).every((target) => isUpToDate(machine, target))
}

/**
 * @param {Machine} machine
 * @param {string} [only] the title of the one target to build
 */
export function build(machine, only) {
  for (const target of selectTargets(only)) {
    if (!isUpToDate(machine, target)) buildTarget(machine, target)
  }
}

/** @param {Machine} machine */
export function canRunCompiler(machine) {
  return run(machine, process.execPath, [COMPILER, '--version']).ok
}

/** @param {string | undefined} only */
function selectTargets(only) {
  return TARGETS.filter(({ title }) => only === undefined || title === only)
}

/**
 * @param {Machine} machine
 * @param {Target} target
 */
function isUpToDate(machine, target) {
  if (!hasSources(machine, target)) return !existsSync(join(machine.project, target.output))
  const stamp = stampPath(machine, target)
  if (!existsSync(stamp) || !existsSync(join(machine.project, target.output))) return false
  return readFileSync(stamp, 'utf8') === digestInputs(machine, target)
}

/**
 * @param {Machine} machine
 * @param {Target} target
 */
function hasSources(machine, target) {
  return listSourceFiles(join(machine.project, target.sources)).length > 0
}

/**
 * @param {Machine} machine
 * @param {Target} target
 */
function buildTarget(machine, target) {
  const output = join(machine.project, target.output)
  const stamp = stampPath(machine, target)
  rmSync(stamp, { force: true })
  if (!hasSources(machine, target)) return rmSync(output, { recursive: true, force: true })
  machine.say(`Building ${target.title}`)
  // Computed before compiling, so that a file that changes during the build is compiled again next time.
  const inputDigest = digestInputs(machine, target)
  compile(machine, target, `${output}.new`)
  replaceFolder(output)
  mkdirSync(dirname(stamp), { recursive: true })
  writeFileSync(stamp, inputDigest)
}

/**
 * @param {Machine} machine
 * @param {Target} target
 * @param {string} folder
 */
function compile(machine, target, folder) {
  rmSync(folder, { recursive: true, force: true })
  const compiler = join(machine.project, COMPILER)
  const types = ['--declarationDir', join(folder, 'types')]
  // Types are checked by `npm test`; checking them here would double the time of a build
  const steps = [[compiler, '-p', target.config, '--noCheck', '--outDir', folder, ...types]]
  for (const bundler of target.bundlers) steps.push([...bundler, folder])
  for (const step of steps) {
    const outcome = run(machine, process.execPath, step)
    if (outcome.ok) continue
    rmSync(folder, { recursive: true, force: true })
    throw new SetupError(`building ${target.title} failed:\n${outcome.problem}`)
  }
  copyPython(join(machine.project, target.sources), folder)
  writeEntries(join(machine.project, target.manifest), folder)
}

/**
 * Copies Python sources to the output unchanged.
 *
 * @param {string} sources
 * @param {string} folder
 */
function copyPython(sources, folder) {
  for (const file of listSourceFiles(sources).filter((each) => each.endsWith('.py')))
    cpSync(file, join(folder, relative(sources, file)))
}

/**
 * Replaces the output folder with the new build, which also removes the output of deleted sources.
 *
 * @param {string} output
 */
function replaceFolder(output) {
  rmSync(`${output}.old`, { recursive: true, force: true })
  if (existsSync(output)) renameSync(output, `${output}.old`)
  renameSync(`${output}.new`, output)
  rmSync(`${output}.old`, { recursive: true, force: true })
}

/**
 * @param {Machine} machine
 * @param {Target} target
 */
function stampPath(machine, target) {
  return join(machine.project, 'build/setup', `${target.sources}.stamp`)
}

/**
 * Returns a digest of the names and contents of all inputs.
 *
 * @param {Machine} machine
 * @param {Target} target
 */
function digestInputs(machine, target) {
  const digest = createHash('sha256')
  for (const file of target.inputs.flatMap((input) => listSourceFiles(join(machine.project, input)))) {
    const content = readFileSync(file)
    digest.update(`${relative(machine.project, file)}\0${content.length}\0`).update(content)
  }
  return digest.digest('hex')
}

/**
 * @param {string} path a file, or a folder to search for TypeScript, JavaScript, CSS and Python files
 * @returns {string[]}
 */
function listSourceFiles(path) {
  if (!existsSync(path)) return []
  if (/\.(json|mjs)$/.test(path)) return [path]
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.([cm]?ts|tsx|mjs|css|py)$/.test(name))
    .sort()
    .map((name) => join(path, name))
}
