// Runs exercise.mjs and the addon's tests with AddressSanitizer and UndefinedBehaviorSanitizer.

import { existsSync } from 'node:fs'
import { run, SetupError, shortenOutput } from '../../setup/machine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */

const SANITIZER_ENV = {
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
  machine.say('Running exercise.mjs and the tests of the addon with sanitizers')
  const env = { ...SANITIZER_ENV, CZMQ_PREBUILD: addon, LD_PRELOAD: findAsanLibrary(machine) }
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
  const errors = []
  if (!exercise.ok || !exercise.output.endsWith('exercised\n'))
    errors.push(`the exercise failed:\n${shortenOutput(exercise.problem)}`)
  if (!tests.ok) errors.push(`test/native failed:\n${shortenOutput(tests.problem)}`)
  machine.say(`sanitizers: ${errors.length} errors`)
  return errors
}

/**
 * Returns the path of libasan, which must be loaded before anything allocates memory.
 *
 * @param {Machine} machine
 */
function findAsanLibrary(machine) {
  const found = run(machine, 'cc', ['-print-file-name=libasan.so']).output.trim()
  if (!existsSync(found))
    throw new SetupError('the compiler has no AddressSanitizer. Run: sudo apt-get install gcc')
  return found
}
