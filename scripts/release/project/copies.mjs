// The copies of the tarballs in the user's project.

import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { readText } from './manifest.mjs'

/** @typedef {{ name: string, file: string, content: Buffer }} Tarball */
/** @typedef {{ name: string, path: string, content: Buffer }} Copy `path` is relative to the project */

/** The tarballs stay in the project, because its package.json and lock file refer to them. */
export const TARBALL_FOLDER = 'czmq-tarballs'
export const IGNORE_FILE = `${TARBALL_FOLDER}/.gitignore`
export const NPM_LOCK_FILES = ['package-lock.json', 'npm-shrinkwrap.json', 'yarn.lock']

const DEFAULT_FILES = {
  // Without a package.json, the packages would be installed in the nearest parent directory that has one
  'package.json': '{\n  "private": true,\n  "type": "module"\n}\n',
  [IGNORE_FILE]: '# Commit these tarballs, because package.json refers to them\n!*.tgz\n',
}
const COPY_SOURCE = /^file:(czmq-tarballs\/czmq-[\w.-]+-[\da-f]{8}\.tgz)$/

/**
 * Writes the tarballs, and creates package.json and the tarballs' .gitignore unless they exist.
 *
 * @param {string} folder
 * @param {Copy[]} copies
 */
export function writeCopies(folder, copies) {
  mkdirSync(join(folder, TARBALL_FOLDER), { recursive: true })
  for (const { path, content } of copies) writeFileSync(join(folder, path), content)
  for (const [name, text] of Object.entries(DEFAULT_FILES))
    if (!existsSync(join(folder, name))) writeFileSync(join(folder, name), text)
}

/**
 * Deletes the tarballs of previous dependencies, unless package.json or a lock file still refers to them.
 * Only names with a digest are deleted, because each build has a new one. Others may be the only copy of a release.
 *
 * @param {string} folder
 * @param {string} root the folder of the lock file
 * @param {string[]} previousSources
 */
export function removeReplacedCopies(folder, root, previousSources) {
  const locks = [...NPM_LOCK_FILES, 'pnpm-lock.yaml', 'bun.lock', 'bun.lockb']
  const texts = [readText(folder, 'package.json'), ...locks.map((name) => readText(root, name))]
  for (const source of previousSources) {
    const path = COPY_SOURCE.exec(source)?.[1]
    if (path && !texts.some((text) => text.includes(path))) rmSync(join(folder, path), { force: true })
  }
}
