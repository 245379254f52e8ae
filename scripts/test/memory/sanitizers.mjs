// Runs exercise.mjs and the addon's tests with AddressSanitizer and UndefinedBehaviorSanitizer.

import { existsSync } from 'node:fs'
import { excerpt, run, SetupError } from '../../setup/machine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */

const settings = {
  // Node does not free all its memory on exit
  ASAN_OPTIONS: 'detect_leaks=0:abort_on_error=1',
  UBSAN_OPTIONS: 'halt_on_error=1:print_stacktrace=1',
}

/**
 * @param {Machine} machine
 * @param {string} addon folder with build/Release/czmq.node
 * @returns {string[]} the errors found
 */
export function runSanitized(machine, addon) {
  machine.say('The exercise and test/native with sanitizers')
  const env = { ...settings, CZMQ_PREBUILD: addon, LD_PRELOAD: preload(machine) }
  const exercise = run(machine, process.execPath, ['--expose-gc', 'scripts/test/memory/exercise.mjs'], env)
  const tests = run(
    machine,
    process.execPath,
    [
      'scripts/test.mjs',
      '--no-build',
      'test/native/addon.test.ts',
      'test/direct/connection.test.ts',
      'packages/remote/test/transport/direct/sockets.test.ts',
    ],
    env,
  )
  const wrong = []
  if (!exercise.ok || !exercise.output.endsWith('exercised\n'))
    wrong.push(`the exercise failed:\n${excerpt(exercise.problem)}`)
  if (!tests.ok) wrong.push(`test/native failed:\n${excerpt(tests.problem)}`)
  machine.say(`sanitizers: ${wrong.length} errors`)
  return wrong
}

/**
 * Returns the path of libasan, which must be loaded before anything allocates memory.
 *
 * @param {Machine} machine
 */
function preload(machine) {
  const found = run(machine, 'cc', ['-print-file-name=libasan.so']).output.trim()
  if (!existsSync(found))
    throw new SetupError('the compiler has no AddressSanitizer. Run: sudo apt-get install gcc')
  return found
}
