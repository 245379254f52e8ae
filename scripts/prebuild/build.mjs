// Builds the native package of one target, or copies it from the cache.

import { copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { SetupError } from '../setup/machine.mjs'
import { restoreFromCache, saveToCache } from './cache.mjs'
import { compileLibraries } from './compile.mjs'
import { inspect } from './inspect.mjs'
import { provideLibraries } from './libraries.mjs'
import { linkBinary } from './link.mjs'
import { fillPackage } from './package.mjs'
import { withPlainPath } from './plain-path.mjs'
import { BUILD_PROGRAMS, requirePrograms } from './programs.mjs'
import { readSources, unpackSources } from './sources.mjs'

/** @typedef {import('./targets.mjs').Target} Target */
/** @typedef {import('../setup/machine.mjs').Machine} Machine */

/**
 * @param {Machine} machine
 * @param {Target} target
 * @param {{ twice?: boolean }} [options] `twice` builds twice, and requires identical binaries
 * @returns {import('./inspect.mjs').BinaryInfo | null} null if the package was cached
 */
export function buildPackage(machine, target, { twice = false } = {}) {
  target.compiler.require(machine, target)
  if (!twice && restoreFromCache(machine, target)) return null
  requirePrograms(machine, BUILD_PROGRAMS)
  machine.say(`Building @czmq/native-${target.name}. The first build takes a few minutes`)
  const facts = withPlainPath(machine, (plain) => {
    const file = buildInFolder(plain, target, 'first', provideLibraries)
    if (twice)
      assertIdentical(file, buildInFolder(plain, target, 'second-in-a-longer-path', compileLibraries))
    const facts = inspect(machine, target, file)
    fillPackage(machine, target, file, facts)
    return facts
  })
  saveToCache(machine, target)
  return facts
}

/**
 * @param {Machine} machine
 * @param {Target} target
 * @param {string} name
 * @param {(job: import('./job.mjs').Job) => void} provide compiles or copies the static libraries
 */
function buildInFolder(machine, target, name, provide) {
  const folder = join(machine.project, 'build/prebuild', `${target.name}-${name}`)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  unpackSources(machine, folder)
  const job = { machine, target, folder, date: readSources(machine).date }
  provide(job)
  return linkBinary(job)
}

/**
 * @param {string} file
 * @param {string} other
 */
function assertIdentical(file, other) {
  if (!readFileSync(file).equals(readFileSync(other))) {
    copyFileSync(other, `${file}.second`)
    throw new SetupError(`the second build differs: compare ${file} with ${file}.second`)
  }
  console.log('the second build is the same, byte for byte')
}
