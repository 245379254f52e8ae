// autoconf, make and the linker split or interpret paths with spaces, quotes, commas and similar characters.
// A clone with such a path is built in a temporary folder, which has links to the clone's sources.

import { mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

const PLAIN_PATH = /^[\p{L}\p{N}_./+-]+$/u
const SOURCE_FOLDERS = ['native', 'packages', 'scripts']

/**
 * Calls `build` with a machine whose project has a path that the build tools accept.
 *
 * @template T
 * @param {Machine} machine
 * @param {(machine: Machine) => T} build must copy its results out of the project's folder `build`
 * @returns {T}
 */
export function withPlainPath(machine, build) {
  if (PLAIN_PATH.test(machine.project)) return build(machine)
  const parent = realpathSync(tmpdir())
  const project = mkdtempSync(join(PLAIN_PATH.test(parent) ? parent : '/tmp', 'czmq-build-'))
  try {
    for (const name of SOURCE_FOLDERS) symlinkSync(join(machine.project, name), join(project, name))
    return build({ ...machine, project })
  } finally {
    rmSync(project, { recursive: true, force: true })
  }
}
