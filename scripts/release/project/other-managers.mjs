// Installs the tarballs with pnpm, Yarn or Bun.

import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { basename, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { run, SetupError } from '../../setup/machine.mjs'
import { TARBALL_FOLDER, writeCopies } from './copies.mjs'
import { COREPACK_ENV } from './detection.mjs'
import { makeNativePackagesOptional, readText, setDependency } from './manifest.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./detection.mjs').PackageManager} PackageManager */

/** @type {{ options: string[], field: import('./manifest.mjs').Field }[]} */
const SAVE_OPTIONS = [
  { options: ['-D', '--save-dev', '--dev'], field: 'devDependencies' },
  { options: ['-O', '--save-optional', '--optional'], field: 'optionalDependencies' },
  { options: ['-P', '--save-prod'], field: 'dependencies' },
]
/** npm's options for what the others do by default. */
const REDUNDANT_OPTIONS = ['--no-audit', '--no-fund', '--save', '-S']
/** Matches an option whose value may be the next word. */
const OPTION_WITH_VALUE = /^(?!(--(ignore-scripts|(prefer-)?offline|silent|force|save-exact)|-E)$)-[^=]*$/

const WRITABLE_LOCK_SETTINGS = fileURLToPath(new URL('writable-lock.yarnrc', import.meta.url))

const KOFFI_NOTE = `pnpm 11 and later needs these lines in pnpm-workspace.yaml:
allowBuilds:
  koffi: false`

/**
 * Writes the dependencies into package.json, and runs the package manager. If that is impossible or fails, the
 * files stay, and the error names the command that remains.
 *
 * @param {Machine} machine its `project` is the user's project
 * @param {import('./copies.mjs').Tarball[]} tarballs
 * @param {import('../project.mjs').Installation} installation
 */
export function installWithOtherManager(machine, tarballs, { manager, args, isDryRun, isSaved }) {
  const { project } = machine
  machine.say(`The project uses ${manager.name}, according to ${join(manager.root, manager.evidence ?? '')}`)
  if (!isSaved) throw new SetupError('--no-save works only with npm. The project is unchanged.')
  const words = translateArguments(manager, project, args)
  const command = [manager.name, ...words].map(quote).join(' ')
  if (isDryRun) return machine.say(`Would add ${tarballs.map(({ name }) => name).join(', ')} to package.json`)
  const copies = tarballs.map((each) => ({ ...each, path: pathOfCopy(each) }))
  const field = findSaveOption(args)?.field
  writeCopies(project, copies)
  for (const { name, path } of copies) setDependency(project, { name, source: `file:${path}`, field })
  makeNativePackagesOptional(project)
  const problem = manager.problem ?? runManager(machine, manager, words)
  if (lacksKoffiSetting(manager)) machine.say(KOFFI_NOTE)
  if (problem)
    throw new SetupError(
      `${problem}\nThe tarballs are in ${TARBALL_FOLDER}, and package.json lists them. ` +
        `To finish, run this with the project's version of ${manager.name}:\n  ${command}`,
    )
}

/**
 * The name contains a digest, because Yarn 1 caches a tarball by its path, and would not notice an update.
 *
 * @param {import('./copies.mjs').Tarball} tarball
 */
function pathOfCopy({ file, content }) {
  const digest = createHash('sha256').update(content).digest('hex').slice(0, 8)
  return `${TARBALL_FOLDER}/${basename(file, '.tgz')}-${digest}.tgz`
}

/** @param {string[]} args */
function findSaveOption(args) {
  return SAVE_OPTIONS.find(({ options }) => options.some((option) => args.includes(option)))
}

/**
 * Returns the package manager's arguments for those of `npm install`. Unknown arguments are kept.
 *
 * @param {PackageManager} manager
 * @param {string} project
 * @param {string[]} args
 */
function translateArguments({ name, root, major = 0 }, project, args) {
  const save = findSaveOption(args)
  let words = args.filter((arg) => !REDUNDANT_OPTIONS.includes(arg) && !save?.options.includes(arg))
  if (name === 'yarn' && major > 1)
    words = words
      .filter((word) => word !== '--prefer-offline')
      .map((word) => (word === '--ignore-scripts' ? '--mode=skip-build' : word))
  const hasPackages = words.some(
    (word, at) => !word.startsWith('-') && !OPTION_WITH_VALUE.test(words[at - 1] ?? ''),
  )
  // Yarn's -P means a peer dependency
  if (hasPackages) return ['add', ...(save?.options.filter((each) => /^-[DO]$/.test(each)) ?? []), ...words]
  // On a build server, pnpm and Yarn do not change the lock file by default
  if (name === 'pnpm') return ['install', '--no-frozen-lockfile', ...words]
  if (name === 'yarn' && major > 1) return ['install', '--no-immutable', ...words]
  // Yarn 1 finds the tarballs of a workspace's package only if it runs in the root
  if (name === 'yarn' && root !== project) return ['--cwd', relative(project, root), 'install', ...words]
  return ['install', ...words]
}

/**
 * @param {Machine} machine
 * @param {PackageManager} manager
 * @param {string[]} words
 * @returns {string | null} the problem, or null on success
 */
function runManager(machine, manager, words) {
  const options = lacksKoffiSetting(manager) ? ['--config.strict-dep-builds=false'] : []
  if (hasReadOnlyYarnLock(manager)) options.push('--use-yarnrc', WRITABLE_LOCK_SETTINGS)
  const env = { ...machine.env, ...COREPACK_ENV }
  const { status } = spawnSync(manager.name, [...words, ...options], {
    cwd: machine.project,
    env,
    stdio: 'inherit',
  })
  if (status !== 0) return `${manager.name} failed`
  if (!lacksKoffiSetting(manager)) return null
  run({ ...machine, project: manager.root }, 'pnpm', ['approve-builds', '!koffi'], COREPACK_ENV)
  if (!lacksKoffiSetting(manager))
    machine.say("pnpm-workspace.yaml now turns off koffi's install script, which czmq does not need")
  return null
}

/**
 * pnpm 11 and later fails unless the project allows or denies each install script.
 *
 * @param {PackageManager} manager
 */
function lacksKoffiSetting({ name, root, major = Infinity }) {
  const setting = /\bkoffi\S*: *(true|false)|^dangerouslyAllowAllBuilds: *true/m
  return name === 'pnpm' && major >= 11 && !setting.test(readText(root, 'pnpm-workspace.yaml'))
}

/** @param {PackageManager} manager */
function hasReadOnlyYarnLock({ name, root, major }) {
  return name === 'yarn' && major === 1 && /(frozen|pure)-lockfile/.test(readText(root, '.yarnrc'))
}

/** @param {string} word */
function quote(word) {
  return /^[\w@=:./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}
