// Builds native/prebuilds/linux-ARCH/czmq.node for a machine without libczmq. The binary contains the addon,
// libczmq, libzmq and libsodium.

import { appendFileSync, cpSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { ownLibraryFile } from '../compile/native.mjs'
import { findProgram, runScript, SetupError, thisMachine } from '../setup/machine.mjs'
import { cacheEntry } from './cache.mjs'
import { writeFolderAtomically } from './folders.mjs'
import { areLibrariesCached, provideLibraries } from './libraries.mjs'
import { linkBinary } from './link.mjs'
import { localTarget } from './local-target.mjs'
import { withPlainPath } from './plain-path.mjs'
import { BUILD_PROGRAMS } from './programs.mjs'
import { readSources, unpackSources } from './sources.mjs'

/** @typedef {import('./targets.mjs').Target} Target */

const machine = { ...thisMachine(), say: printProgress }
runScript('czmq', main)

function main() {
  const target = localTarget(machine)
  requireTools({ [target.compiler.tool(machine, target, 'c++')]: 'g++' })
  const cached = cacheEntry(machine, target)
  if (!existsSync(cached))
    writeFolderAtomically(cached, (fresh) =>
      withPlainPath(machine, (plain) => cpSync(build(plain, target), join(fresh, 'czmq.node'))),
    )
  cpSync(join(cached, 'czmq.node'), ownLibraryFile(machine))
}

/**
 * @param {import('../setup/machine.mjs').Machine} machine
 * @param {Target} target
 * @returns {string} the path of the binary
 */
function build(machine, target) {
  const folder = join(machine.project, 'build/prebuild/local')
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const job = { machine, target, folder, date: readSources(machine).date }
  if (!areLibrariesCached(job)) {
    requireTools(BUILD_PROGRAMS)
    printProgress(
      'libczmq is not installed, so it is built from its sources. This takes a few minutes, once.',
    )
    unpackSources(machine, folder)
  }
  provideLibraries(job)
  return linkBinary(job)
}

/** @param {Record<string, string>} programs the Debian packages, by program name */
function requireTools(programs) {
  const missing = Object.entries(programs).filter(([name]) => findProgram(machine, name) === null)
  if (missing.length > 0)
    throw new SetupError(`building libczmq needs ${missing.map(([, name]) => name).join(', ')}`)
}

/**
 * Prints progress to stderr, and also directly to the terminal if there is one, because npm shows the output
 * of `prepare` only on failure.
 *
 * @param {string} line
 */
function printProgress(line) {
  process.stderr.write(`czmq: ${line}\n`)
  if (process.stderr.isTTY) return
  try {
    appendFileSync('/dev/tty', `czmq: ${line}\n`)
  } catch {
    // No terminal
  }
}
