// Finds the declaration files that users need: those reachable from an entry such as index.d.ts.

import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

const RELATIVE_IMPORT = /(?:from|import)\s*\(?\s*['"](\.[^'"]+)\.ts['"]/g

/**
 * @param {string} folder
 * @param {string} entry
 * @returns {string[]} paths in the folder
 */
export function findDeclarations(folder, entry) {
  /** @type {Set<string>} */
  const found = new Set()
  /** @param {string} path */
  const visit = (path) => {
    if (found.has(path)) return
    found.add(path)
    for (const [, target = ''] of readFileSync(join(folder, path), 'utf8').matchAll(RELATIVE_IMPORT))
      visit(`${posix.join(posix.dirname(path), target)}.d.ts`)
  }
  visit(entry)
  return [...found].sort()
}
