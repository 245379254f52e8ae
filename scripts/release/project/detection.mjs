// Detects the package manager of the user's project, and checks that its version is the project's.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { run, shortenOutput } from '../../setup/machine.mjs'
import { readManifest, readText } from './manifest.mjs'
import { findWorkspaceRoot } from './workspace.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/**
 * @typedef {object} PackageManager
 * @property {string} name
 * @property {string} root the folder of the lock file
 * @property {string} [evidence] the file in `root` that identifies the package manager
 * @property {number} [major] the major version of the program in PATH
 * @property {string} [problem] why that program must not run
 */

/** Without this, Corepack may add `packageManager` to package.json. */
export const COREPACK_ENV = { COREPACK_ENABLE_AUTO_PIN: '0' }

/** The first file that exists decides. Installed packages come first, because a lock file may be forgotten. */
const EVIDENCE = {
  'node_modules/.modules.yaml': 'pnpm',
  'node_modules/.yarn-state.yml': 'yarn',
  '.pnp.cjs': 'yarn',
  'node_modules/.bun': 'bun',
  'node_modules/.package-lock.json': 'npm',
  'node_modules/.yarn-integrity': 'yarn',
  'pnpm-lock.yaml': 'pnpm',
  '.yarnrc.yml': 'yarn',
  'bun.lock': 'bun',
  'bun.lockb': 'bun',
  'package-lock.json': 'npm',
  'npm-shrinkwrap.json': 'npm',
  'pnpm-workspace.yaml': 'pnpm',
  'yarn.lock': 'yarn',
}

/**
 * The formats of files, each with the first and last major version that writes it.
 *
 * @type {Record<string, [file: string, format: RegExp, first: number, last: number][]>}
 */
const FORMATS = {
  pnpm: [
    ['pnpm-lock.yaml', /^lockfileVersion: \D?5\.[0-3]/m, 3, 6],
    ['pnpm-lock.yaml', /^lockfileVersion: \D?5\.4/m, 7, 7],
    ['pnpm-lock.yaml', /^lockfileVersion: \D?6\./m, 8, 8],
    ['pnpm-lock.yaml', /^lockfileVersion: \D?(9|\d\d)\./m, 9, Infinity],
  ],
  yarn: [
    ['yarn.lock', /^# yarn lockfile v1/m, 1, 1],
    ['yarn.lock', /^__metadata:\s+version: [1-4]\b/m, 2, 2],
    ['yarn.lock', /^__metadata:\s+version: [56]\b/m, 3, 3],
    ['yarn.lock', /^__metadata:\s+version: ([7-9]|\d\d)/m, 4, Infinity],
  ],
}

/**
 * @param {Machine} machine its `project` is the user's project
 * @returns {PackageManager}
 */
export function detectPackageManager(machine) {
  const root = findWorkspaceRoot(machine.project)
  const found = identify(root) ?? identify(machine.project) ?? { name: 'npm', root }
  if (found.name === 'npm') return found
  const checked = { ...found, ...checkVersion(machine, found) }
  if (!checked.problem || !canUseNpm(found)) return checked
  const missing = found.name === 'yarn' ? 'Yarn 1' : 'Bun'
  machine.say(`Using npm, because ${found.evidence} refers to ${missing}, but PATH has no ${missing}`)
  return { name: 'npm', root }
}

/**
 * Returns whether the folder has a lock file of Yarn 2 or later.
 *
 * @param {string} folder
 */
export function hasModernYarnLock(folder) {
  return /^__metadata:/m.test(readText(folder, 'yarn.lock'))
}

/**
 * npm reads the lock file of Yarn 1. Some project generators write the lock files of both npm and Bun.
 *
 * @param {PackageManager} manager
 */
function canUseNpm({ root, evidence }) {
  if (evidence?.startsWith('bun.lock')) return hasNpmLock(root)
  if (hasModernYarnLock(root)) return false
  if (evidence === 'package.json') return declaresYarn1(root)
  return evidence === 'yarn.lock' || evidence === 'node_modules/.yarn-integrity'
}

/** @param {string} folder */
function declaresYarn1(folder) {
  return /^yarn@1\./.test(readManifest(folder).packageManager ?? '')
}

/** @param {string} folder */
function hasNpmLock(folder) {
  return ['package-lock.json', 'npm-shrinkwrap.json'].some((file) => existsSync(join(folder, file)))
}

/**
 * @param {string} root
 * @returns {PackageManager | undefined}
 */
function identify(root) {
  const { packageManager, devEngines } = readManifest(root)
  const [declared] =
    /^(npm|pnpm|yarn|bun)\b/.exec(packageManager ?? devEngines?.packageManager?.name ?? '') ?? []
  const files = Object.entries(EVIDENCE).filter(([file]) => existsSync(join(root, file)))
  // Corepack declares any package manager that was once started in the project
  const hasOnlyNpmFiles = hasNpmLock(root) && files.every(([, name]) => name === 'npm')
  // Yarn 1 deletes this file of npm, so npm has run last
  const hasLeftYarn1 =
    declaresYarn1(root) && hasNpmLock(root) && files[0]?.[0] === 'node_modules/.package-lock.json'
  if (declared && !hasOnlyNpmFiles && !hasLeftYarn1) return { name: declared, root, evidence: 'package.json' }
  // In a project that has changed from npm to another package manager, node_modules may still be npm's
  const successor = files.find(([file, name]) => name !== 'npm' && file !== 'yarn.lock')
  const found = (hasNpmLock(root) ? undefined : successor) ?? files[0]
  return found && { name: found[1], root, evidence: found[0] }
}

/**
 * Another major version would convert the lock file, or reinstall all packages.
 *
 * @param {Machine} machine
 * @param {PackageManager} manager
 * @returns {{ major?: number, problem?: string }}
 */
function checkVersion(machine, { name, root }) {
  const { ok, output, problem } = run(machine, name, ['--version'], COREPACK_ENV)
  const major = Number(/^(\d+)\./m.exec(output)?.[1])
  if (!ok || Number.isNaN(major)) return { problem: `${name} --version failed: ${shortenOutput(problem)}` }
  const pin = new RegExp(`packageManager"?:\\s*["']?${name}@(\\d+)`)
  for (const file of ['package.json', 'node_modules/.modules.yaml']) {
    const pinned = Number(pin.exec(readText(root, file))?.[1] ?? major)
    if (pinned !== major)
      return { problem: `PATH has ${name} ${major}, but ${file} is for ${name} ${pinned}` }
  }
  for (const [file, format, first, last] of FORMATS[name] ?? [])
    if ((major < first || major > last) && format.test(readText(root, file)))
      return { problem: `PATH has ${name} ${major}, but ${file} has the format of ${name} ${first}` }
  return { major }
}
