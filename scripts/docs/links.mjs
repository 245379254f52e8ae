// Checks that the links in a folder of HTML pages point to existing files and anchors.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

/** @typedef {{ links: string[], ids: Set<string> }} Page */

/**
 * @param {string} folder
 * @returns {{ pages: number, links: number, problems: string[] }}
 */
export function checkLinks(folder) {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.html'),
  )
  /** @type {Map<string, Page>} */
  const pages = new Map(names.map((name) => [join(folder, name), readPage(join(folder, name))]))
  /** @type {string[]} */
  const problems = []
  let links = 0
  for (const [path, page] of pages)
    for (const link of new Set(page.links)) {
      links++
      const problem = findLinkProblem(pages, path, link)
      if (problem) problems.push(`${relative(folder, path)}: ${link} ${problem}`)
    }
  return { pages: pages.size, links, problems }
}

/**
 * @param {string} path
 * @returns {Page}
 */
function readPage(path) {
  const html = readFileSync(path, 'utf8')
  const links = [...html.matchAll(/\s(?:href|src)="([^"]*)"/g)].map(([, link = '']) =>
    link.replaceAll('&amp;', '&'),
  )
  const ids = new Set([...html.matchAll(/\s(?:id|name)="([^"]*)"/g)].map(([, id = '']) => id))
  return { links: links.filter((link) => !/^[a-z]+:/.test(link)), ids }
}

/**
 * @param {Map<string, Page>} pages
 * @param {string} from
 * @param {string} link
 */
function findLinkProblem(pages, from, link) {
  const [file = '', anchor = ''] = decodeURIComponent(link).split('#')
  const target = file === '' ? from : join(dirname(from), file)
  if (!existsSync(target) || statSync(target).isDirectory()) return 'does not exist'
  const page = pages.get(target)
  return page && anchor !== '' && !page.ids.has(anchor) ? 'points to a missing anchor' : null
}
