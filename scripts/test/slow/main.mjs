// `npm test -- slow reaper|io [MILLISECONDS] [test files]`: runs the tests with delays in libzmq's
// threads, as on a busy machine. A test that fails here depends on those threads being fast, for example to
// free an endpoint or close a descriptor at once. The last line on stdout is "N passed, N failed".

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { run, thisMachine } from '../../setup/machine.mjs'
import { runMocha } from '../mocha.mjs'
import { printResult } from '../output.mjs'

/**
 * Maps each kind of thread to the environment variable for its maximum delay, and to a default in
 * milliseconds that lets the tests finish in time.
 */
const THREAD_DELAYS = { reaper: ['SLOW_REAPER', '40'], io: ['SLOW_IO', '4'] }

process.exitCode = await main(process.argv.slice(2))

/** @param {string[]} args */
async function main([which = '', ...rest]) {
  const [variable, defaultDelay] = THREAD_DELAYS[/** @type {keyof typeof THREAD_DELAYS} */ (which)] ?? []
  if (!variable || !defaultDelay) {
    console.error('slow: the first argument must be reaper or io')
    return 2
  }
  const isTime = /^\d+$/.test(rest[0] ?? '')
  process.env[variable] = isTime ? rest.shift() : defaultDelay
  const { library, problem } = buildPreloadLibrary()
  if (problem) {
    console.error(`slow: ${problem}`)
    return 1
  }
  process.env.LD_PRELOAD = library
  return printResult(await runMocha(rest))
}

function buildPreloadLibrary() {
  const folder = join(import.meta.dirname, '../../../build/slow')
  const library = join(folder, 'threads.so')
  mkdirSync(folder, { recursive: true })
  const source = join(import.meta.dirname, 'threads.c')
  const options = ['-shared', '-fPIC', '-O2', '-Wall', '-Wextra', '-Werror']
  const { ok, problem } = run(thisMachine(), 'cc', [...options, '-o', library, source, '-ldl'])
  return { library, problem: ok ? '' : problem }
}
