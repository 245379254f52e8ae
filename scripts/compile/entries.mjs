// Writes the CommonJS file and the type declarations for each entry of a package.json.
//
// An entry with a "require" condition gets NAME.cjs, NAME.d.ts and NAME.d.cts in dist. NAME.cjs re-exports
// the ES module, so both have the same classes. The actual type declarations exist once, in dist/types. They
// are marked as CommonJS, because TypeScript lets both kinds of module import CommonJS.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, resolve } from 'node:path'

/** @typedef {string | { require?: { default: string } }} Entry */

/** The entries of czmq that zeromq.js also has. Their default export is an object with all their exports. */
export const ENTRIES_WITH_DEFAULT = ['index', 'draft', 'v5-compat']

const EXPORT_STATEMENT = 'module.exports = { ...all }'
/**
 * The export statements for `ENTRIES_WITH_DEFAULT`. They assign `exports.default` explicitly, because tools
 * that compare types with exports only parse the file, and would not find it otherwise.
 */
const EXPORT_STATEMENTS_WITH_DEFAULT = 'Object.assign(exports, all)\nexports.default = all.default'

/**
 * @param {string} manifest the package.json
 * @param {string} folder the package's dist, with the ES modules and `types`
 */
export function writeEntries(manifest, folder) {
  /** @type {{ name?: string, exports?: Record<string, Entry> }} */
  const { name: owner, exports: entries = {} } = JSON.parse(readFileSync(manifest, 'utf8'))
  const names = Object.values(entries).flatMap((each) =>
    typeof each === 'object' && each.require ? [basename(each.require.default, '.cjs')] : [],
  )
  if (names.length === 0) return
  mkdirSync(join(folder, 'types'), { recursive: true })
  writeFileSync(join(folder, 'types/package.json'), '{ "type": "commonjs" }\n')
  addKoffiResolutionMode(join(folder, 'types/src/raw/library/koffi.d.ts'))
  for (const name of new Set(names)) {
    const from = `from './types/${findTypesPath(folder, name)}.js'\n`
    const hasDefault = owner === 'czmq' && ENTRIES_WITH_DEFAULT.includes(name)
    writeFileSync(
      join(folder, `${name}.cjs`),
      generateCommonJs(name, hasDefault ? EXPORT_STATEMENTS_WITH_DEFAULT : EXPORT_STATEMENT),
    )
    const text = `export * ${from}${hasDefault ? `export * as default ${from}` : ''}`
    for (const end of ['d.ts', 'd.cts']) writeFileSync(join(folder, `${name}.${end}`), text)
  }
}

/**
 * Adds `resolution-mode` to imports of koffi. Its types are an ES module, and CommonJS declarations need that
 * attribute to import them. The attribute cannot be in the source, because Biome cannot parse it.
 *
 * @param {string} file
 */
function addKoffiResolutionMode(file) {
  if (!existsSync(file)) return
  const text = readFileSync(file, 'utf8')
  writeFileSync(file, text.replaceAll(" from 'koffi'", " from 'koffi' with { 'resolution-mode': 'import' }"))
}

/**
 * Returns the path of a module's declarations inside `types`, without the extension. `types` mirrors the folder
 * that contains both the package's sources and `packages/shared`.
 *
 * @param {string} folder
 * @param {string} name
 */
export function findTypesPath(folder, name) {
  const owner = basename(dirname(resolve(folder)))
  const paths = [`${owner}/src/${name}`, `src/${name}`]
  return paths.find((path) => existsSync(join(folder, `types/${path}.d.ts`))) ?? `src/common/${name}`
}

/**
 * @param {string} name
 * @param {string} exportStatements the statements that export `all`
 */
function generateCommonJs(name, exportStatements) {
  return `'use strict'
const { Module } = process.getBuiltinModule('node:module')
// The \`require\` of jest, and what its createRequire makes, cannot load ES modules, or load them anew for each test file. Bun has no other.
const own = new Module(__filename)
// Yarn's Plug'n'Play asks for it
own.filename = __filename
const all = (own.require ? own : module).require(\`\${__dirname}/${name}.js\`)
${exportStatements}
// Compilers need not make up a default export
Object.defineProperty(module.exports, '__esModule', { value: true, enumerable: false })
`
}
