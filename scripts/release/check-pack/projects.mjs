// The projects of test/package/packed: each uses the packages through a bundler, a test runner, a compiler or a package manager, as its
// users do.

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { run, SetupError } from '../../setup/machine.mjs'
import { hidden, npmProgram } from './isolation.mjs'
import { provideTools } from './tools.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('../pack/tarballs.mjs').Tarball} Tarball */
/** @typedef {import('./tools.mjs').Tools} Tools */

/** The names of tests, or what programs print. */
const messages = ['hello over TCP', 'hello with CURVE']

/**
 * Runs `npm test` in each project.
 *
 * @param {Machine} machine
 * @param {Tarball[]} packed
 * @param {string} installed a folder where they are installed
 * @param {string[]} wanted names of projects; all when there are none
 * @returns {Generator<string>} what was tried
 */
export function* tryProjects(machine, packed, installed, wanted) {
  const sources = join(machine.project, 'test/package/packed')
  const tools = provideTools(machine)
  const folder = mkdtempSync(join(tmpdir(), 'czmq-projects-'))
  const world = hidden(machine, [tools.node], [join(tools.modules, '.bin'), '/usr/bin', '/bin'])
  try {
    // Tools are not beside the packages, which must not find what they have not asked for
    symlinkSync(tools.modules, join(folder, 'node_modules'))
    copyTarballs(packed, join(folder, 'tarballs'))
    cpSync(sources, join(folder, 'packed'), { recursive: true })
    copyModules(machine, installed, join(folder, 'packed'))
    for (const name of projectsIn(sources, wanted)) {
      const start = performance.now()
      const output = world(placeOf(folder, name), [npmProgram(machine), 'test', '--no-update-notifier'])
      if (!messages.every((each) => output.includes(each)))
        throw new SetupError(`${name} does not print "${messages.join('" and "')}":\n${output}`)
      yield `project ${name}: fine (${Math.round((performance.now() - start) / 1000)} s)`
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * @param {Tarball[]} packed
 * @param {string} folder where they have names without versions
 */
function copyTarballs(packed, folder) {
  mkdirSync(folder)
  for (const { file } of packed) cpSync(file, join(folder, basename(file).replace(/-\d+\.\d+\.\d+/, '')))
}

/**
 * @param {Machine} machine
 * @param {string} installed
 * @param {string} folder
 */
function copyModules(machine, installed, folder) {
  const outcome = run(machine, 'cp', ['-al', join(installed, 'node_modules'), folder])
  if (!outcome.ok) throw new SetupError(outcome.problem)
}

/**
 * @param {string} folder
 * @param {string[]} wanted
 */
function projectsIn(folder, wanted) {
  const all = readdirSync(folder).filter((name) => existsSync(join(folder, name, 'package.json')))
  const unknown = wanted.filter((name) => !all.includes(name))
  if (unknown.length > 0) throw new SetupError(`no project ${unknown}; there are ${all.join(', ')}`)
  return wanted.length > 0 ? wanted : all
}

/**
 * A project with dependencies installs the packages itself, and so is where it finds no others.
 *
 * @param {string} folder
 * @param {string} name
 */
function placeOf(folder, name) {
  const project = join(folder, 'packed', name)
  const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'))
  if (!('dependencies' in manifest)) return project
  cpSync(project, join(folder, name), { recursive: true })
  return join(folder, name)
}
