// `npm test -- valgrind`: checks the addon for memory errors with valgrind and with sanitizers, and exits with 0
// if there are none. A further argument, `sanitizers` or `valgrind`, runs only that check.

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { listNativeSources } from '../../compile/native.mjs'
import { run, SetupError, thisMachine } from '../../setup/machine.mjs'
import { nodeIncludeOptions } from '../../setup/node-headers.mjs'
import { runSanitized } from './sanitizers.mjs'
import { runValgrind } from './valgrind.mjs'

/** @type {Record<string, { flags: string[], check: typeof runValgrind }>} */
const checks = {
  valgrind: { flags: ['-g'], check: runValgrind },
  sanitizers: {
    flags: [
      '-g',
      '-O1',
      '-fno-omit-frame-pointer',
      '-fsanitize=address,undefined',
      '-fno-sanitize-recover=all',
    ],
    check: runSanitized,
  },
}

process.exitCode = main(process.argv.slice(2))

/** @param {string[]} args */
function main(args) {
  try {
    const names = args.length > 0 ? args : Object.keys(checks)
    const errors = names.flatMap((name) => check(name))
    for (const each of errors) console.error(each)
    console.log(errors.length === 0 ? 'memory: clean' : `memory: ${errors.length} errors`)
    return errors.length === 0 ? 0 : 1
  } catch (error) {
    if (!(error instanceof SetupError)) throw error
    console.error(`valgrind: ${error.message}`)
    return 1
  }
}

/** @param {string} name */
function check(name) {
  const found = checks[name]
  if (found === undefined)
    throw new SetupError(`unknown check "${name}"; the checks are ${Object.keys(checks).join(', ')}`)
  const machine = thisMachine()
  const folder = join(machine.project, 'build/memory', name)
  mkdirSync(join(folder, 'build/Release'), { recursive: true })
  const outcome = run(machine, 'cc', [
    ...['-std=gnu11', '-O2', '-fPIC', '-fvisibility=hidden', '-shared', '-Wl,-z,nodelete', ...found.flags],
    ...[
      ...nodeIncludeOptions(machine),
      '-o',
      join(folder, 'build/Release/czmq.node'),
      ...listNativeSources(machine),
    ],
  ])
  if (!outcome.ok) throw new SetupError(outcome.problem)
  return found.check(machine, folder)
}
