// Tests the projects in test/package/packed. Each uses the packages through a bundler, test runner, compiler
// or package manager.

import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  symlinkSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { findProgram, run, SetupError } from '../../setup/machine.mjs'
import { createIsolatedRunner, findNpmScript } from './isolation.mjs'
import { provideTools } from './tools.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('../pack/tarballs.mjs').Tarball} Tarball */
/** @typedef {import('./tools.mjs').Tools} Tools */

/** Every project must print these, as test titles or as program output. */
const EXPECTED_OUTPUTS = ['hello over TCP', 'hello with CURVE']

/**
 * Runs `npm test` in each project.
 *
 * @param {Machine} machine
 * @param {Tarball[]} packed
 * @param {string} installed a folder in which the tarballs are installed
 * @param {string[]} wanted project names; an empty list selects all
 * @returns {Generator<string>} a report line for each check
 */
export function* testProjects(machine, packed, installed, wanted) {
  const sources = join(machine.project, 'test/package/packed')
  const tools = provideTools(machine)
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'czmq-projects-'))
  const folder = temporary.path
  // The projects' scripts run npm, which is not in /usr/bin if Node was installed elsewhere
  const npmFolder = dirname(String(findProgram(machine, 'npm')))
  const runNode = createIsolatedRunner(
    machine,
    [tools.node],
    [join(tools.modules, '.bin'), npmFolder, '/usr/bin', '/bin'],
  )
  // Put the tools one folder above the packages, so that a tool's dependency cannot shadow a package's
  // dependency
  symlinkSync(tools.modules, join(folder, 'node_modules'))
  copyTarballs(packed, join(folder, 'tarballs'))
  cpSync(sources, join(folder, 'packed'), { recursive: true })
  copyModules(machine, installed, join(folder, 'packed'))
  for (const name of selectProjects(sources, wanted)) {
    const start = performance.now()
    const output = runNode(prepareProjectFolder(folder, name), [
      findNpmScript(machine),
      'test',
      '--no-update-notifier',
    ])
    if (!EXPECTED_OUTPUTS.every((each) => output.includes(each)))
      throw new SetupError(`${name} does not print "${EXPECTED_OUTPUTS.join('" and "')}":\n${output}`)
    yield `project ${name}: fine (${Math.round((performance.now() - start) / 1000)} s)`
  }
}

/**
 * @param {Tarball[]} packed
 * @param {string} folder receives the copies, which have no version in their names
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
function selectProjects(folder, wanted) {
  const all = readdirSync(folder).filter((name) => existsSync(join(folder, name, 'package.json')))
  const unknown = wanted.filter((name) => !all.includes(name))
  if (unknown.length > 0)
    throw new SetupError(`unknown project ${unknown}; the projects are ${all.join(', ')}`)
  return wanted.length > 0 ? wanted : all
}

/**
 * Returns the folder in which a project runs. A project with dependencies installs the packages itself, so it
 * is copied to a folder where it cannot find the preinstalled ones.
 *
 * @param {string} folder
 * @param {string} name
 */
function prepareProjectFolder(folder, name) {
  const project = join(folder, 'packed', name)
  const manifest = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'))
  if (!('dependencies' in manifest)) return project
  cpSync(project, join(folder, name), { recursive: true })
  return join(folder, name)
}
