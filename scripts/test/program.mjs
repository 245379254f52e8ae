// Runs a TypeScript program for a test: `node scripts/test/program.mjs FILE [ARGUMENTS]`. The program is
// bundled, so it loads in a fifth of the CPU time that tsx would need.

import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { bundleProgram } from './bundled.mjs'

const [, , file = ''] = process.argv
const program = resolve(file)
process.argv.splice(1, 2, program)
process.setSourceMapsEnabled(true)
await import(pathToFileURL(await bundleProgram(program)).href)
