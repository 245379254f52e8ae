// What CommonJS programs load, for each entry of a package.json, and the types of all.
//
// For an entry with "require" there are NAME.cjs, NAME.d.ts and NAME.d.cts in dist. NAME.cjs gives what the ES module exports, so
// both have the same classes. The types stand once, in dist/types, as those of CommonJS, which TypeScript lets both kinds of modules
// import.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'

/** @typedef {string | { require?: { default: string } }} Entry */

/** The entries of czmq that zeromq.js has, too. Their default export is an object with all their exports. */
export const WITH_DEFAULT = ['index', 'draft', 'v5-compat']

const EXPORT = 'module.exports = { ...all }'
/** Tools that compare the types with the exports must find `default` without running the file. */
const EXPORT_WITH_DEFAULT = 'Object.assign(exports, all)\nexports.default = all.default'

/**
 * @param {string} manifest the package.json
 * @param {string} folder its dist, with the ES modules and `types`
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
  admitKoffi(join(folder, 'types/raw/library/koffi.d.ts'))
  for (const name of new Set(names)) {
    const from = `from './types/${typesOf(folder, name)}.js'\n`
    const hasDefault = owner === 'czmq' && WITH_DEFAULT.includes(name)
    writeFileSync(join(folder, `${name}.cjs`), program(name, hasDefault ? EXPORT_WITH_DEFAULT : EXPORT))
    const text = `export * ${from}${hasDefault ? `export * as default ${from}` : ''}`
    for (const end of ['d.ts', 'd.cts']) writeFileSync(join(folder, `${name}.${end}`), text)
  }
}

/**
 * The types of koffi are those of an ES module, which those of CommonJS may only use when they say so. (Biome cannot read that in
 * the source.)
 *
 * @param {string} file
 */
function admitKoffi(file) {
  if (!existsSync(file)) return
  const text = readFileSync(file, 'utf8')
  writeFileSync(file, text.replaceAll(" from 'koffi'", " from 'koffi' with { 'resolution-mode': 'import' }"))
}

/**
 * Where the types of a module are in `types`, without the file's ending.
 *
 * @param {string} folder
 * @param {string} name
 */
export function typesOf(folder, name) {
  return existsSync(join(folder, `types/${name}.d.ts`)) ? name : `common/${name}`
}

/**
 * @param {string} name
 * @param {string} exporting the statements that export `all`
 */
function program(name, exporting) {
  return `'use strict'
const { Module } = process.getBuiltinModule('node:module')
// The \`require\` of jest, and what its createRequire makes, cannot load ES modules, or load them anew for each test file. Bun has no other.
const own = new Module(__filename)
// Yarn's Plug'n'Play asks for it
own.filename = __filename
const all = (own.require ? own : module).require(\`\${__dirname}/${name}.js\`)
${exporting}
// Compilers need not make up a default export
Object.defineProperty(module.exports, '__esModule', { value: true, enumerable: false })
`
}
