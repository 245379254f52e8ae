// Installs the tarballs for musl, and runs the programs of `npm run pack:check` with them.

import { rmSync } from 'node:fs'
import { installTarballs } from '../../release/check-pack/install.mjs'
import { createIsolatedRunner } from '../../release/check-pack/isolation.mjs'
import { testOtherPackages, testPrograms, timeFirstMessage } from '../../release/check-pack/programs.mjs'
import { SetupError } from '../../setup/machine.mjs'

/**
 * Tests the installed tarballs, and stops at the first failure.
 *
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @param {import('../../release/pack/tarballs.mjs').Tarball[]} packed
 * @param {string} node the path of Node for musl
 * @returns {import('../runtimes/table.mjs').Counts}
 */
export function testInstalled(machine, packed, node) {
  let passed = 0
  try {
    for (const line of runChecks(createIsolatedRunner(machine, [node]), packed)) {
      console.log(`  ${line}`)
      passed++
    }
    return { passed, failed: 0, skipped: 0 }
  } catch (error) {
    if (!(error instanceof SetupError)) throw error
    console.error(error.message)
    return { passed, failed: 1, skipped: 0 }
  }
}

/**
 * @param {import('../../release/check-pack/isolation.mjs').NodeRunner} runNode
 * @param {import('../../release/pack/tarballs.mjs').Tarball[]} packed
 */
function* runChecks(runNode, packed) {
  const folder = installTarballs(runNode, packed, 'linux-x64-musl')
  try {
    yield* testPrograms(runNode, folder, 'x64')
    yield* testOtherPackages(runNode, folder)
    yield timeFirstMessage(runNode, packed, 'linux-x64-musl')
  } finally {
    rmSync(folder, { recursive: true })
  }
}
