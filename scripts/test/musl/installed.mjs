// Installs the tarballs for musl, and runs the programs of `npm run pack:check` with them.

import { rmSync } from 'node:fs'
import { installed } from '../../release/check-pack/install.mjs'
import { hidden } from '../../release/check-pack/isolation.mjs'
import { tryFirstMessage, tryOthers, tryPrograms } from '../../release/check-pack/programs.mjs'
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
    for (const line of attempts(hidden(machine, [node]), packed)) {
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
 * @param {import('../../release/check-pack/isolation.mjs').World} world
 * @param {import('../../release/pack/tarballs.mjs').Tarball[]} packed
 */
function* attempts(world, packed) {
  const folder = installed(world, packed, 'linux-x64-musl')
  try {
    yield* tryPrograms(world, folder, 'x64')
    yield* tryOthers(world, folder)
    yield tryFirstMessage(world, packed, 'linux-x64-musl')
  } finally {
    rmSync(folder, { recursive: true })
  }
}
