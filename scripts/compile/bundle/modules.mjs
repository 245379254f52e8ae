// esbuild plugins for the modules that stay outside a bundle.

import { createRequire } from 'node:module'
import { relative } from 'node:path'
import { generateStandIns } from './lazy.mjs'

/** @typedef {import('./parts.mjs').Parts} Parts */

const require = createRequire(import.meta.url)

/**
 * Loads Node's built-in modules with `process.getBuiltinModule`. With import statements, Node would wrap each
 * built-in module in an ES module, which takes 0.3 ms each.
 *
 * @type {import('esbuild').Plugin}
 */
export const builtinsPlugin = {
  name: 'builtins',
  setup(build) {
    build.onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'dynamic-import'
        ? { path, external: true }
        : { path, namespace: 'builtin', sideEffects: false },
    )
    build.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: [
        `const all = /* @__PURE__ */ (() => process.getBuiltinModule('${path}'))()`,
        'export default all',
        generateExports(Object.keys(require(path)), (name) => generateBuiltinMember(path, name)),
      ].join('\n'),
    }))
  },
}

/**
 * Built-in modules that take a millisecond or more to load. The bundle calls them through wrappers that load
 * the module on the first call, so their classes cannot be extended.
 */
const SLOW_BUILTINS = [
  'node:crypto',
  'node:dgram',
  'node:dns/promises',
  'node:fs/promises',
  'node:net',
  'node:stream/web',
  'node:zlib',
]

/**
 * @param {string} path
 * @param {string} name
 */
function generateBuiltinMember(path, name) {
  if (!SLOW_BUILTINS.includes(path)) return `all.${name}`
  const member = `process.getBuiltinModule('${path}').${name}`
  const { value } = Object.getOwnPropertyDescriptor(require(path), name) ?? {}
  if (typeof value !== 'function' && name !== 'BlockList') return member
  const call = `function (...args) { return new.target ? new (${member})(...args) : ${member}(...args) }`
  if (!/^[A-Z]/.test(name)) return call
  return `Object.defineProperty(${call}, Symbol.hasInstance, { value: (each) => each instanceof ${member} })`
}

/**
 * Turns imports of src/index.ts into imports of index.js in the same folder.
 *
 * @type {import('esbuild').Plugin}
 */
export const externalIndexPlugin = {
  name: 'public-face',
  setup(build) {
    build.onResolve({ filter: /^\.\.?\/index\.ts$/ }, () => ({ path: './index.js', external: true }))
  },
}

/**
 * Replaces the modules that index.js already contains with calls to `shared('path:name')`. Used for
 * later.cjs.
 *
 * @param {Parts} parts
 * @returns {import('esbuild').Plugin}
 */
export function createSharedModulesPlugin({ shared }) {
  return createReplacePlugin(shared, (file, names) =>
    generateExports(names, (name) => `shared('${file}:${name}')`),
  )
}

/**
 * Replaces the modules of later.cjs with stand-ins. Used for index.js.
 *
 * @param {Parts} parts
 */
export function createLaterModulesPlugin({ later }) {
  return createReplacePlugin(later, generateStandIns)
}

/**
 * @param {Map<string, string[]>} modules the exported names, by module
 * @param {(file: string, names: string[]) => string} contentsOf
 * @returns {import('esbuild').Plugin}
 */
function createReplacePlugin(modules, contentsOf) {
  return {
    name: 'modules-of-the-other-file',
    setup(build) {
      build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const file = relative(process.cwd(), path).replaceAll('\\', '/')
        const names = modules.get(file)
        return names && { contents: contentsOf(file, names) }
      })
    },
  }
}

const SHARED_CALL = /\bshared\("([^":]+):(\w+)"\)/g

/**
 * Replaces the names in calls to `shared` with numbers, so that index.js needs no table of names.
 *
 * @param {string} text the content of later.cjs
 * @param {{ path: string, name: string }[]} found receives the shared names, in the order of their numbers
 */
export function numberSharedValues(text, found) {
  const numbered = text.replace(SHARED_CALL, (_, path, name) => `shared(${found.push({ path, name }) - 1})`)
  if (/\bshared\s*\(\s*"/.test(numbered))
    throw new Error('later.cjs still has a call to shared() with a name that could not be numbered')
  return numbered
}

/**
 * Returns the source of a module that exports existing values. The bundler drops unused exports.
 *
 * @param {readonly string[]} names
 * @param {(name: string) => string} value
 */
function generateExports(names, value) {
  const members = names.filter((each) => /^[A-Za-z]\w*$/.test(each) && each !== 'default')
  return [
    ...members.map((each) => `const _${each} = /* @__PURE__ */ (() => ${value(each)})()`),
    `export { ${members.map((each) => `_${each} as ${each}`).join(', ')} }`,
  ].join('\n')
}
