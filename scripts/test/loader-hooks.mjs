// The module hooks that loader.mjs registers. Node runs them in a separate thread.

import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { bundleProgram } from './bundled.mjs'

/** @type {import('node:module').LoadHook} */
export async function load(url, context, next) {
  if (!/^file:.*\.[cm]?ts$/.test(url)) return next(url, context)
  const source = await readFile(await bundleProgram(fileURLToPath(url)))
  return { format: 'module', shortCircuit: true, source }
}
