/**
 * Runs the self-tests that the arguments name in the working directory, and prints each name when it has
 * finished.
 */
import { mkdirSync } from 'node:fs'
import { C } from '../../../src/raw/index.ts'

/** The self-tests read and write these folders. */
for (const folder of ['src/selftest-ro', 'src/selftest-rw']) mkdirSync(folder, { recursive: true })

for (const name of process.argv.slice(2)) {
  const test = C[name as 'zframe_test']
  test(false)
  process.stderr.write(`${name}\n`)
}
