// What the documents of a package say: their readers have the package, and not the repository.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'

/** A passage for readers of the repository alone. */
const ofRepository = /<!-- repository -->\n.*?<!-- \/repository -->\n/gs
const link = /(?<!!)\[([^\]]+)\]\(([^)\s#:]+)(?:#[^)\s]*)?\)/g

/**
 * Leaves out the passages for readers of the repository, and makes plain text of links to what only the repository has.
 * Links that lead nowhere at all stay, so that they are found.
 *
 * @param {string} folder folder of the package, with everything that is packed
 * @param {string} origin the folder of the repository that it was copied from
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
