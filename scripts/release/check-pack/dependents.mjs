// Tests published packages that depend on zeromq.js, with czmq installed in its place. The project is
// test/package/dependents.

import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run, SetupError } from '../../setup/machine.mjs'
import { isNative } from './install.mjs'
import { npmProgram } from './isolation.mjs'

/** @typedef {import('../pack/tarballs.mjs').Tarball} Tarball */

const options = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', '--prefer-offline']
/** Debian's Python, which has the package python3-jupyter-client. */
const python = '/usr/bin/python3'
const installedNames = `fs.readdirSync('node_modules', { recursive: true })
  .filter((path) => /(^|\\/)zeromq\\/package.json$/.test(path))
  .map((path) => require('./node_modules/' + path).name).join()`

/**
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @param {import('./isolation.mjs').World} world runs npm
 * @param {Tarball[]} packed
 * @returns {Generator<string>} a report line for each check
 */
export function* tryDependents(machine, world, packed) {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-dependents-'))
  try {
    cpSync(join(machine.project, 'test/package/dependents'), folder, { recursive: true })
    replaceZeromq(join(folder, 'package.json'), packed)
    world(folder, [npmProgram(machine), 'install', ...options])
    yield expect('zeromq is czmq', world(folder, ['-p', installedNames]), /^czmq\n$/)
    yield expect('zerorpc', world(folder, ['zerorpc.cjs']), /^hello Ada 1 2 3$/m)
    // Jupyter itself needs the system's libzmq, so it cannot be hidden. Instead, a cell prints which library
    // the kernel loaded
    const notebook = run(machine, python, [join(folder, 'notebook.py'), process.execPath])
    const output = notebook.ok ? notebook.output : notebook.problem
    yield expect('tslab as a kernel of Jupyter', output, /^42 with the package\nheartbeat True$/m)
  } finally {
    rmSync(folder, { recursive: true })
  }
}

/**
 * @param {string} manifest a package.json
 * @param {Tarball[]} packed
 */
function replaceZeromq(manifest, packed) {
  const overrides = Object.fromEntries(
    packed.filter(isNative).map(({ name, file }) => [name, `file:${file}`]),
  )
  overrides.zeromq = `file:${packed.find(({ name }) => name === 'czmq')?.file}`
  writeFileSync(manifest, JSON.stringify({ ...JSON.parse(readFileSync(manifest, 'utf8')), overrides }))
}

/**
 * @param {string} what
 * @param {string} output
 * @param {RegExp} printed
 */
function expect(what, output, printed) {
  if (!printed.test(output)) throw new SetupError(`${what} printed:\n${output}`)
  return `in place of zeromq.js: ${what}: fine`
}
