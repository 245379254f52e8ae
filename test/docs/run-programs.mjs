// Runs the programs of the guide one after the other, in one process: node run-programs.mjs FOLDER FILE…
// For each one, it writes a line of JSON with the output and the error, if any.

import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { format, inspect } from 'node:util'

const DEADLINE_MS = 60_000
const [folder = '', ...files] = process.argv.slice(2)
let printed = ''
/** @param {unknown[]} values */
const print = (...values) => {
  printed += `${format(...values)}\n`
}
console.log = console.error = console.warn = print

for (const file of files) {
  process.chdir(mkdtempSync(join(folder, 'cwd-')))
  printed = ''
  const error = await outcomeOf(file)
  process.stdout.write(`${JSON.stringify({ file, printed, error })}\n`)
}
process.exit(0)

/**
 * @param {string} file
 * @returns {Promise<string | null>}
 */
async function outcomeOf(file) {
  /** @type {NodeJS.Timeout | undefined} */
  let timer
  const late = new Promise((resolve) => {
    timer = setTimeout(resolve, DEADLINE_MS, `it has not ended within ${DEADLINE_MS} ms`)
  })
  try {
    return await Promise.race([import(pathToFileURL(file).href).then(() => null), late])
  } catch (error) {
    return inspect(error)
  } finally {
    clearTimeout(timer)
  }
}
