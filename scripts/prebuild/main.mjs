// `npm run build:prebuilt [-- --target NAME | --all] [--check-reproducible]`
//
// Builds packages/native-NAME/czmq.node, which contains the addon, libczmq, libzmq and libsodium, from the
// sources in packages/native/sources.json. It needs Debian or a derivative. NAME is a target in targets.mjs,
// by default Linux on this machine's processor. `--arch arm64` is short for `--target linux-arm64`. Builds
// are cached (cache.mjs).

import { copyFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { runScript, SetupError, thisMachine } from '../setup/machine.mjs'
import { restoreFromCache, saveToCache } from './cache.mjs'
import { compileLibraries } from './compile.mjs'
import { describeBinary, inspect } from './inspect.mjs'
import { provideLibraries } from './libraries.mjs'
import { linkBinary } from './link.mjs'
import { fillPackage } from './package.mjs'
import { BUILD_PROGRAMS, requirePrograms } from './programs.mjs'
import { readSources, unpackSources } from './sources.mjs'
import { targetOf, targets } from './targets.mjs'

/** @typedef {import('./targets.mjs').Target} Target */

const machine = thisMachine()
runScript('build:prebuilt', main)

function main() {
  const { values } = parseArgs({
    options: {
      arch: { type: 'string', default: machine.arch },
      target: { type: 'string' },
      all: { type: 'boolean', default: false },
      'check-reproducible': { type: 'boolean', default: false },
    },
  })
  const chosen = values.all ? targets : [targetOf(values.target ?? `linux-${values.arch}`)]
  if (machine.nodeHeaders === null)
    throw new SetupError("Node's headers (include/node/node_api.h) are not installed")
  for (const target of chosen) {
    if (values.all) machine.say(`@czmq/native-${target.name}`)
    build(target, values['check-reproducible'])
  }
}

/**
 * @param {Target} target
 * @param {boolean} shouldBuildTwice whether to build twice, and require identical binaries
 */
function build(target, shouldBuildTwice) {
  target.compiler.require(machine, target)
  if (!shouldBuildTwice && restoreFromCache(machine, target)) return
  requirePrograms(machine, BUILD_PROGRAMS)
  const file = buildInFolder(target, 'first', provideLibraries)
  if (shouldBuildTwice)
    assertIdentical(file, buildInFolder(target, 'second-in-a-longer-path', compileLibraries))
  const facts = inspect(machine, target, file)
  fillPackage(machine, target, file, facts)
  saveToCache(machine, target)
  for (const line of describeBinary(facts)) console.log(line)
}

/**
 * @param {Target} target
 * @param {string} name
 * @param {(job: import('./job.mjs').Job) => void} provide compiles or copies the static libraries
 */
function buildInFolder(target, name, provide) {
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
