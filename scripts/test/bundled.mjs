// Bundles a TypeScript program into one JavaScript file, and caches it until one of its modules changes.

import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Bundles are inside the repository, so that they find its packages. */
const FOLDER = join(import.meta.dirname, '../../build/test-programs')
const COMPILER = join(import.meta.dirname, 'compile.mjs')

/**
 * @param {string} entry
 * @returns {Promise<string>} the path of the bundle
 */
export async function bundled(entry) {
  const key = `${entry} ${versionOf(COMPILER)}`
  const name = join(FOLDER, createHash('sha256').update(key).digest('hex').slice(0, 16))
  const [output, list] = [`${name}.mjs`, `${name}.json`]
  if (isFresh(output, list)) return output
  mkdirSync(FOLDER, { recursive: true })
  const { compile } = await import('./compile.mjs')
  const own = `${name}.${process.pid}`
  const { inputs } = await compile({ entryPoints: [entry], outfile: `${own}.mjs` })
  writeFileSync(`${own}.json`, JSON.stringify(inputs.map((input) => [input, versionOf(input)])))
  renameSync(`${own}.mjs`, output)
  renameSync(`${own}.json`, list)
  return output
}

/**
 * @param {string} output
 * @param {string} list
 */
function isFresh(output, list) {
  if (!existsSync(output) || !existsSync(list)) return false
  /** @type {[string, string][]} */
  const inputs = JSON.parse(readFileSync(list, 'utf8'))
  return inputs.every(([path, version]) => existsSync(path) && versionOf(path) === version)
}

/** @param {string} path */
function versionOf(path) {
  const { mtimeMs, size } = statSync(path)
  return `${mtimeMs} ${size}`
}
