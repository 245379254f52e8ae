// The entries of the user's cache: folders that several clones write, read and remove at the same time, without a
// lock. An entry appears and disappears by one rename, never changes, and is checked whenever it is read.

import { createHash } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { pruneOldFolders, removeFolderAtomically, writeFolderAtomically } from './folders.mjs'

const DIGEST_FILE = 'SHA256'
/** The number of most recently used entries that each folder of the cache keeps. Each takes a few megabytes. */
const MAX_ENTRIES = 24

/**
 * Copies the files of a folder into the cache. A failure is only reported, because the build has succeeded.
 *
 * @param {import('../setup/machine.mjs').Machine} machine
 * @param {string} from
 * @param {string} entry
 */
export function saveEntry(machine, from, entry) {
  try {
    writeFolderAtomically(entry, (fresh) => {
      copyFiles(from, fresh)
      writeFileSync(join(fresh, DIGEST_FILE), digestFiles(from))
    })
    pruneOldFolders(entry, MAX_ENTRIES)
  } catch (error) {
    machine.say(`Not saved in ${dirname(entry)}: ${error instanceof Error ? error.message : error}`)
  }
}

/**
 * Copies the files of an entry into an empty folder. A damaged entry is removed.
 *
 * @param {string} entry
 * @param {string} to stays empty unless the result is true
 * @returns {boolean} whether the entry exists and is intact
 */
export function restoreEntry(entry, to) {
  if (!existsSync(entry)) return false
  try {
    copyFiles(entry, to)
    if (digestFiles(to) === readFileSync(join(entry, DIGEST_FILE), 'utf8')) {
      markUsed(entry)
      return true
    }
  } catch (error) {
    if (!isMissing(error)) throw error
  }

  for (const name of readdirSync(to)) rmSync(join(to, name), { recursive: true })
  removeFolderAtomically(entry)
  return false
}

/** @param {string} entry */
function markUsed(entry) {
  try {
    utimesSync(entry, new Date(), new Date())
  } catch {
    // The entry belongs to another user, or has just been removed
  }
}

/**
 * Whether a file of an entry is missing, as when another clone has just removed the entry.
 *
 * @param {unknown} error
 */
function isMissing(error) {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT'
}

/**
 * @param {string} from
 * @param {string} to
 */
function copyFiles(from, to) {
  for (const name of listFiles(from)) {
    mkdirSync(dirname(join(to, name)), { recursive: true })
    copyFileSync(join(from, name), join(to, name))
  }
}

/** @param {string} folder */
function digestFiles(folder) {
  const hash = createHash('sha256')
  for (const name of listFiles(folder)) hash.update(name).update(readFileSync(join(folder, name)))
  return hash.digest('hex')
}

/** @param {string} folder */
function listFiles(folder) {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((each) => each.isFile() && each.name !== DIGEST_FILE)
    .map((each) => relative(folder, join(each.parentPath, each.name)))
    .sort()
}
