// TypeScript as JavaScript that plain Node runs: one file with all that it imports, because Node and tsx need most of their time for each module.

import { readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'

export const ROOT = join(import.meta.dirname, '../..')
const PLACES = ['url', 'dirname', 'filename']

/**
 * @param {import('esbuild').BuildOptions} options entry points, and where the results go
 * @returns {Promise<{ inputs: string[], outputs: Map<string, string> }>} the files that went into it, and what has become of each entry point
 */
export async function compile(options) {
  const { build } = await import('esbuild')
  const { metafile } = await build({
    absWorkingDir: ROOT,
    bundle: true,
    define: Object.fromEntries(PLACES.map((name) => [`import.meta.${name}`, constantOf(name)])),
    format: 'esm',
    // A class is called by its name in errors
    keepNames: true,
    logLevel: 'error',
    outExtension: { '.js': '.mjs' },
    packages: 'external',
    platform: 'node',
    plugins: [{ name: 'places', setup: (steps) => steps.onLoad({ filter: /\.[cm]?[jt]s$/ }, withPlaces) }],
    sourcemap: 'inline',
    // Node would parse them at each start, and finds them on the disk
    sourcesContent: false,
    target: 'node20',
    ...options,
    metafile: true,
  })
  const outputs = Object.entries(metafile.outputs).flatMap(([path, { entryPoint }]) =>
    entryPoint === undefined ? [] : [/** @type {const} */ ([join(ROOT, entryPoint), join(ROOT, path)])],
  )
  return { inputs: Object.keys(metafile.inputs).map((input) => join(ROOT, input)), outputs: new Map(outputs) }
}

/**
 * Modules know where they are, also in the bundle: each gets constants, which stand for `import.meta` there.
 *
 * @param {{ path: string }} module
 * @returns {import('esbuild').OnLoadResult}
 */
function withPlaces({ path }) {
  const text = readFileSync(path, 'utf8')
  const values = [pathToFileURL(path).href, dirname(path), path].map((value) => JSON.stringify(value))
  const constants = PLACES.map((name, index) => `${constantOf(name)} = ${values[index]}`).join(', ')
  // In the first line, so that all lines keep their numbers
  const contents = text.includes('import.meta.')
    ? text.replace(/^(?:#!.*\n)?/, `$&const ${constants}; `)
    : text
  return { contents, loader: path.endsWith('ts') ? 'ts' : 'js' }
}

/** @param {string} name */
function constantOf(name) {
  return `import_meta_${name}`
}
