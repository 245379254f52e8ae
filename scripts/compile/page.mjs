// Bundles the dashboard of the HTTP gateway: `node scripts/compile/page.mjs FOLDER`. The result is a module
// that exports two strings. The gateway therefore reads no file, and still works inside a user's bundle.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'

const folder = process.argv[2] ?? 'packages/remote/dist'
/** The maximum size of script and style together. With the HTML, the page stays below 150 KB. */
const MAX_PAGE_BYTES = 149_000

const { outputFiles, metafile } = await build({
  entryPoints: ['packages/remote/page/main.tsx', 'packages/remote/page/styles/main.css'],
  outdir: folder,
  write: false,
  metafile: true,
  bundle: true,
  minify: true,
  format: 'iife',
  target: ['chrome116', 'firefox124', 'safari17.4'],
  // Rename `innerHTML` in the bundle, so that Preact cannot set raw HTML. The page never needs that
  mangleProps: /^innerHTML$/,
  logLevel: 'warning',
})

/** @param {string} ending */
function outputOf(ending) {
  const file = outputFiles.find(({ path }) => path.endsWith(ending))
  if (!file) throw new Error(`esbuild produced no ${ending} file for the page`)
  return file.text
}

/** Returns a comment with the licence texts of the bundled packages, which every copy must include. */
function collectLicences() {
  const paths = Object.keys(metafile.inputs).flatMap((each) => /^.*node_modules\/[^/]+/.exec(each) ?? [])
  const texts = [...new Set(paths)].sort().map((path) => {
    const { name } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'))
    return `${name}\n\n${readFileSync(join(path, 'LICENSE'), 'utf8').trim()}`
  })
  // Remove carriage returns. Browsers normalise line endings before they hash the script, so the hash would
  // not match
  return `/*! This page contains:\n\n${texts.join('\n\n')}\n*/\n`.replaceAll('\r', '')
}

const [script, style] = [collectLicences() + outputOf('.js'), outputOf('.css')]
const size = Buffer.byteLength(script + style)
if (size > MAX_PAGE_BYTES)
  throw new Error(`The page has ${size} bytes, but may have at most ${MAX_PAGE_BYTES}`)
writeFileSync(
  join(folder, 'page.js'),
  `export const script = ${JSON.stringify(script)}\nexport const style = ${JSON.stringify(style)}\n`,
)
