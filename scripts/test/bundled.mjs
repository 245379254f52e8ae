// Bundles a TypeScript program into one JavaScript file, and caches it until one of its modules changes.

import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** The folder for the bundles. It is inside the repository, so that they find its packages. */
const BUNDLE_FOLDER = join(import.meta.dirname, '../../build/test-programs')
const COMPILER = join(import.meta.dirname, 'compile.mjs')

/**
 * @param {string} entry
 * @returns {Promise<string>} the path of the bundle
 */
export async function bundleProgram(entry) {
  const { name, output, list } = locateBundle(entry)
  if (isUpToDate(output, list)) return output
  mkdirSync(BUNDLE_FOLDER, { recursive: true })
  const { compile } = await import('./compile.mjs')
  const temporary = `${name}.${process.pid}`
  const { inputs } = await compile({ entryPoints: [entry], outfile: `${temporary}.mjs` })
  writeFileSync(`${temporary}.json`, JSON.stringify(inputs.map((input) => [input, readFileStamp(input)])))
  renameSync(`${temporary}.mjs`, output)
  renameSync(`${temporary}.json`, list)
  return output
}

/**
 * Like `bundleProgram`, for a module hook. esbuild's plugins are asynchronous, so a child process runs them.
 *
 * @param {string} entry
 */
export function bundleProgramSync(entry) {
  const { output, list } = locateBundle(entry)
  if (isUpToDate(output, list)) return output
  const code = `import { bundleProgram } from '${import.meta.url}'; await bundleProgram(process.argv[1])`
  const env = { ...process.env, NODE_OPTIONS: '' }
  execFileSync(process.execPath, ['--input-type=module', '--eval', code, entry], { env, stdio: 'pipe' })
  return output
}

/** @param {string} entry */
function locateBundle(entry) {
  const key = `${entry} ${readFileStamp(COMPILER)}`
  const name = join(BUNDLE_FOLDER, createHash('sha256').update(key).digest('hex').slice(0, 16))
  return { name, output: `${name}.mjs`, list: `${name}.json` }
}

/**
 * @param {string} output
 * @param {string} list
 */
function isUpToDate(output, list) {
  if (!existsSync(output) || !existsSync(list)) return false
  /** @type {[string, string][]} */
  const inputs = JSON.parse(readFileSync(list, 'utf8'))
  return inputs.every(([path, version]) => existsSync(path) && readFileStamp(path) === version)
}

/** @param {string} path */
function readFileStamp(path) {
  const { mtimeMs, size } = statSync(path)
  return `${mtimeMs} ${size}`
}
