import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { anchorsOf } from './blocks.ts'
import { FOLDERS, files, markdownFiles as pages, ROOT } from './files.ts'

const PATH = /^[\w@./-]+$/
const SOURCE = /\.(?:c|h|json|md|mjs|py|ts)$/
/** Matches files that exist only after a build. */
const BUILD_OUTPUT = /\.node$|\.d\.ts$/
/** These pages name sources by the end of their paths. On other pages, such names are the reader's own files. */
const CONTRIBUTOR_PAGES = /^(?:ARCHITECTURE|CONTRIBUTING|docs\/internals\/)/

/** A page without its code blocks. */
function proseOf(page: string): string {
  return readFileSync(join(ROOT, page), 'utf8').replace(/^```[\s\S]*?^```$/gm, '')
}

function pathsOf(page: string): string[] {
  return [...proseOf(page).matchAll(/`([^`\n]+)`/g)]
    .flatMap(([, code = '']) => code.split(' '))
    .filter((each) => PATH.test(each) && !BUILD_OUTPUT.test(each))
}

/** A path may start at the root of the repository, or at that of the page's package. */
function isMissing(page: string, path: string): boolean {
  const [ownPackage = ''] = /^packages\/[^/]+/.exec(page) ?? []
  if (FOLDERS.some((folder) => path.startsWith(`${folder}/`)))
    return !existsSync(join(ROOT, path)) && !existsSync(join(ROOT, ownPackage, path))
  return (
    CONTRIBUTOR_PAGES.test(page) &&
    SOURCE.test(path) &&
    !files.some((file) => `/${file}`.endsWith(`/${path}`))
  )
}

function linksOf(page: string): string[] {
  return [...proseOf(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link)
}

function isBroken(page: string, link: string): boolean {
  const [file, anchor] = link.split('#')
  const target = file ? posix.join(posix.dirname(page), file) : page
  if (!existsSync(join(ROOT, target))) return true
  return anchor !== undefined && !anchorsOf(proseOf(target)).includes(anchor)
}

describe('Markdown pages', () => {
  it('are collected from the root, docs and packages', () => {
    for (const page of ['README.md', 'docs/guide/sockets.md', 'packages/device/docs/login.md'])
      assert.ok(pages.includes(page), page)
  })

  it('name files and folders that exist', () => {
    const missing = pages.flatMap((page) =>
      pathsOf(page)
        .filter((path) => isMissing(page, path))
        .map((path) => `${page}: ${path}`),
    )
    assert.deepEqual(missing, [])
  })

  it('link to files and headings that exist', () => {
    const broken = pages.flatMap((page) =>
      linksOf(page)
        .filter((link) => isBroken(page, link))
        .map((link) => `${page}: ${link}`),
    )
    assert.deepEqual(broken, [])
  })
})
