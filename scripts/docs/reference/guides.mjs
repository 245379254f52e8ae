// A typedoc plugin that gives each package one guide. The README is its first page, and the other pages are
// the README's children.

import { readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { Converter, DocumentReflection } from 'typedoc'

/** @typedef {import('typedoc').ProjectReflection} Project */
/** @typedef {{ document: DocumentReflection, path: string }} Page */

/** @param {import('typedoc').Application} app */
export function load(app) {
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    const pages = (project.documents ?? []).map((document) => ({
      document,
      path: relative('.', project.files.getReflectionPath(document) ?? '').replaceAll('\\', '/'),
    }))
    for (const page of pages) page.document.name = readTitle(page.path)
    for (const readme of pages.filter(isReadme)) {
      const children = pages.filter(
        (page) => page !== readme && packageOf(page.path) === packageOf(readme.path),
      )
      nestUnderReadme(project, readme.document, children)
    }
  })
}

/** @param {{ path: string }} page */
function isReadme({ path }) {
  return path.endsWith('/README.md')
}

/** @param {string} path */
function packageOf(path) {
  return path.startsWith('packages/') ? `@czmq/${path.split('/')[1]}` : 'czmq'
}

/**
 * Returns the title of a page, taken from its heading. typedoc itself would need the title in front matter,
 * which repository hosts display as a table.
 *
 * @param {string} path
 */
function readTitle(path) {
  if (isReadme({ path })) return `Guide to ${packageOf(path)}`
  const heading = /^# (.+)$/m.exec(readFileSync(path, 'utf8'))?.[1]
  if (!heading) throw new Error(`${path} has no heading`)
  return heading.replaceAll('`', '')
}

/**
 * Makes pages children of their README, in the order in which the README links to them.
 *
 * @param {Project} project
 * @param {DocumentReflection} readme
 * @param {Page[]} pages
 */
function nestUnderReadme(project, readme, pages) {
  const documents = pages.map(({ document }) => document)
  const linked = readme.content
    .map(
      (part) => part.kind === 'relative-link' && part.target && project.files.resolve(part.target, project),
    )
    .filter((target) => target instanceof DocumentReflection)
    .filter((target) => documents.includes(target))
  for (const document of new Set([...linked, ...documents])) {
    project.removeChild(document)
    document.parent = readme
    readme.addChild(document)
  }
}
