// Builds native/prebuilds/linux-ARCH/czmq.node for a machine without libczmq. The binary contains the addon,
// libczmq, libzmq and libsodium. Unlike a published binary, it is compiled with any installed GCC, and only
// has to run on this machine.

import { appendFileSync, cpSync, existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { findProgram, runScript, SetupError, thisMachine } from '../setup/machine.mjs'
import { cacheEntry } from './cache.mjs'
import { writeFolderAtomically } from './folders.mjs'
import { must, toolOf } from './job.mjs'
import { areLibrariesCached, provideLibraries } from './libraries.mjs'
import { linkBinary } from './link.mjs'
import { BUILD_PROGRAMS } from './programs.mjs'
import { readSources, unpackSources } from './sources.mjs'
import { elfLinkOptions } from './systems/elf.mjs'
import { targetOf } from './targets.mjs'

/** @typedef {import('./targets.mjs').Target} Target */

const machine = { ...thisMachine(), say: printProgress }
runScript('czmq', main)

function main() {
  if (machine.platform !== 'linux' || findProgram(machine, 'apt-get') === null)
    throw new SetupError('building libczmq from its sources needs Debian, or a system that is based on it')
  if (machine.nodeHeaders === null)
    throw new SetupError("building libczmq needs Node's headers (include/node/node_api.h)")
  const target = localTarget()
  requireTools({ [target.compiler.tool(machine, target, 'c++')]: 'g++' })
  const cached = cacheEntry(machine, target)
  if (!existsSync(cached))
    writeFolderAtomically(cached, (fresh) => cpSync(build(target), join(fresh, 'czmq.node')))
  cpSync(cached, join(machine.project, 'native/prebuilds', target.name), { recursive: true })
}

/**
 * Returns the published target for this machine, without the link options that support older systems.
 *
 * @returns {Target}
 */
function localTarget() {
  const published = targetOf(`linux-${machine.arch}`)
  /** @type {Target['system']['link']} */
  const link = (job, objects, archives) => {
    const output = `${job.folder}/czmq.node`
    must(job, toolOf(job, 'c++'), ['-o', output, '-pthread', ...elfLinkOptions(job, objects, archives)])
    return output
  }
  return {
    ...published,
    system: { ...published.system, link },
    recipe: [...published.recipe, 'scripts/prebuild/local.mjs'],
  }
}

/**
 * @param {Target} target
 * @returns {string} the path of the binary
 */
function build(target) {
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
