// Adapts a package's documents for readers who do not have the repository.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'

/** A passage that applies only to the repository. */
const ofRepository = /<!-- repository -->\n.*?<!-- \/repository -->\n/gs
const link = /(?<!!)\[([^\]]+)\]\(([^)\s#:]+)(?:#[^)\s]*)?\)/g

/**
 * Removes repository-only passages, and turns links to unpacked files into plain text. Links that are broken
 * in the repository, too, are kept so that the link check finds them.
 *
 * @param {string} folder the staged package, with all its files
 * @param {string} origin the package's folder in the repository
 */
export function adaptDocuments(folder, origin) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  for (const name of names.filter((each) => each.endsWith('.md'))) {
    const file = join(folder, name)
    const text = readFileSync(file, 'utf8').replace(ofRepository, '')
    const isLost = (/** @type {string} */ target) => {
      const from = relative(folder, resolve(dirname(file), target))
      return (from.startsWith('..') || !existsSync(join(folder, from))) && existsSync(join(origin, from))
    }
    writeFileSync(
      file,
      text.replace(link, (whole, words, target) => (isLost(target) ? words : whole)),
    )
  }
}
