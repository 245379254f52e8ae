// Adapts a package's documents for readers who do not have the repository.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'

/** A passage that applies only to the repository. */
const REPOSITORY_PASSAGE = /<!-- repository -->\n.*?<!-- \/repository -->\n/gs
const LINK_PATTERN = /(?<!!)\[([^\]]+)\]\(([^)\s#:]+)(?:#[^)\s]*)?\)/g

/**
 * Removes repository-only passages, and turns links to files outside the package into plain text. Links that
 * are also broken in the repository are kept, so that the link check finds them.
 *
 * @param {string} folder the staged package, with all its files
 * @param {string} origin the package's folder in the repository
 */
export function adaptDocuments(folder, origin) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  for (const name of names.filter((each) => each.endsWith('.md'))) {
    const file = join(folder, name)
    const text = readFileSync(file, 'utf8').replace(REPOSITORY_PASSAGE, '')
    const isOnlyInRepository = (/** @type {string} */ target) => {
      const from = relative(folder, resolve(dirname(file), target))
      return (from.startsWith('..') || !existsSync(join(folder, from))) && existsSync(join(origin, from))
    }
    writeFileSync(
      file,
      text.replace(LINK_PATTERN, (whole, words, target) => (isOnlyInRepository(target) ? words : whole)),
    )
  }
}
