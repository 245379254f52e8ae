// Installs the tarballs with npm.

import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { SetupError } from '../../setup/machine.mjs'
import { IGNORE_FILE, NPM_LOCK_FILES, TARBALL_FOLDER, writeCopies } from './copies.mjs'
import { hasModernYarnLock } from './detection.mjs'
import { isNativePackage, makeNativePackagesOptional, setDependency } from './manifest.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */

/**
 * If npm fails or is interrupted, and after a dry run, the previous files are restored. If the new tarballs
 * stayed, `npm ci` would fail, because the lock file has the checksums of the previous tarballs.
 *
 * @param {Machine} machine its `project` is the user's project
 * @param {import('./copies.mjs').Tarball[]} tarballs
 * @param {import('../project.mjs').Installation} installation
 */
export function installWithNpm(machine, tarballs, { manager: { root }, args, isDryRun, isSaved }) {
  const { project } = machine
  const copies = tarballs.map((each) => ({ ...each, path: `${TARBALL_FOLDER}/${basename(each.file)}` }))
  const paths = copies.map(({ path }) => `./${path}`)
  const backups = [backUp(project, ['package.json', IGNORE_FILE, ...paths]), backUp(root, NPM_LOCK_FILES)]
  // npm rewrites any yarn.lock in the format of Yarn 1
  const restoreYarnLock = backUp(root, hasModernYarnLock(root) ? ['yarn.lock'] : [])
  let isInstalled = false
  try {
    writeCopies(project, copies)
    // Edit package.json first, because `npm install` fails if a required package is for another platform
    if (isSaved) saveNativePackages(project, copies)
    runNpm(machine, ['install', ...args, ...paths])
    // npm may have moved the native package to another field. Undo that, and update the lock file
    if (isSaved && makeNativePackagesOptional(project))
      runNpm(machine, ['install', ...args, '--ignore-scripts', '--no-audit', '--no-fund'])
    isInstalled = !isDryRun
  } finally {
    for (const restore of isInstalled ? [restoreYarnLock] : backups) restore()
  }
}

/**
 * @param {string} folder
 * @param {import('./copies.mjs').Copy[]} copies
 */
function saveNativePackages(folder, copies) {
  for (const { name, path } of copies)
    if (isNativePackage(name))
      setDependency(folder, { name, source: `file:${path}`, field: 'optionalDependencies' })
  makeNativePackagesOptional(folder)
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
 * @param {string[]} args
 */
function runNpm({ env, project }, args) {
  const { status } = spawnSync('npm', args, { cwd: project, env, stdio: 'inherit' })
  if (status !== 0)
    throw new SetupError(
      `this command failed: npm ${args.join(' ')}\npackage.json, the lock file and the tarballs are unchanged.`,
    )
}
