// Node for another processor, by qemu's emulation of programs.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { targetOf } from '../../prebuild/targets.mjs'
import { excerpt, findProgram, run, SetupError } from '../../setup/machine.mjs'
import { select } from '../../test/runtimes/list.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */

/**
 * The words that start Node for a processor: the running one, or that of an npm package with an emulator before it.
 *
 * @param {Machine} machine
 * @param {string} arch
 * @returns {string[]}
 */
export function nodeFor(machine, arch) {
  if (arch === machine.arch) return [process.execPath]
  const { triplet } = targetOf(`linux-${arch}`)
  const emulator = findProgram(machine, `qemu-${triplet.split('-')[0]}`)
  const libraries = `/usr/${triplet}`
  if (emulator === null || !existsSync(`${libraries}/lib/libstdc++.so.6`))
    throw new SetupError(`run: sudo apt-get install qemu-user libstdc++6-${arch}-cross`)
  return [emulator, '-L', libraries, fetched(machine, arch)]
}

/**
 * The program of Node 22, which npm fetches when it is not there.
 *
 * @param {Machine} machine
 * @param {string} arch
 */
function fetched(machine, arch) {
  const [pinned] = select(['node22'])
  if (pinned === undefined) throw new SetupError('no Node 22 is pinned')
  const name = `node-linux-${arch}`
  const prefix = join(machine.project, `build/runtimes/${pinned.name}-${arch}-${pinned.version}`)
  const program = join(prefix, 'node_modules', name, pinned.program)
  if (existsSync(program)) return program
  machine.say(`Fetching ${name}@${pinned.version}`)
  const options = [
    '--no-save',
    '--ignore-scripts',
    '--no-audit',
    '--no-fund',
    '--loglevel=error',
    // It is for another processor, on purpose; npm looks at --cpu for optional packages alone
    '--force',
  ]
  const words = ['install', '--prefix', prefix, ...options, `${name}@${pinned.version}`]
  const outcome = run(machine, 'npm', words)
  if (!outcome.ok) throw new SetupError(`npm install failed:\n${excerpt(outcome.problem)}`)
  return program
}
