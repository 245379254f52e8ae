// Tests published packages that depend on zeromq.js, with czmq installed in its place. The project is
// test/package/dependents.

import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run, SetupError } from '../../setup/machine.mjs'
import { isNative } from './install.mjs'
import { findNpmScript } from './isolation.mjs'

/** @typedef {import('../pack/tarballs.mjs').Tarball} Tarball */

const NPM_OPTIONS = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']
/** Debian's Python, which has the package python3-jupyter-client. */
const DEBIAN_PYTHON = '/usr/bin/python3'
/**
 * The arguments of `unshare` that give a command its own network. Jupyter chooses free ports seconds before the
 * kernel binds them, so another test could take them meanwhile.
 */
const OWN_NETWORK = ['-n', 'sh', '-c', 'ip link set lo up && exec "$@"', '-']
const PRINT_ZEROMQ_NAMES = `fs.readdirSync('node_modules', { recursive: true })
  .filter((path) => /(^|\\/)zeromq\\/package.json$/.test(path))
  .map((path) => require('./node_modules/' + path).name).join()`

/**
 * @param {import('../../setup/machine.mjs').Machine} machine
 * @param {import('./isolation.mjs').NodeRunner} runNode runs npm
 * @param {Tarball[]} packed
 * @returns {Generator<string | { skipped: string, need: string }>} a report line for each check
 */
export function* testDependents(machine, runNode, packed) {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'czmq-dependents-'))
  const folder = temporary.path
  cpSync(join(machine.project, 'test/package/dependents'), folder, { recursive: true })
  replaceZeromq(join(folder, 'package.json'), packed)
  runNode(folder, [findNpmScript(machine), 'install', ...NPM_OPTIONS])
  yield expectOutput('zeromq is czmq', runNode(folder, ['-p', PRINT_ZEROMQ_NAMES]), /^czmq\n$/)
  yield expectOutput('zerorpc', runNode(folder, ['zerorpc.cjs']), /^hello Ada 1 2 3$/m)
  if (!run(machine, DEBIAN_PYTHON, ['-c', 'import jupyter_client']).ok) {
    yield { skipped: 'tslab as a kernel of Jupyter', need: 'python3-jupyter-client' }
    return
  }
  // The system's libzmq cannot be hidden here, because Jupyter needs it. Instead, a cell prints which
  // library the kernel loaded
  const command = [DEBIAN_PYTHON, join(folder, 'notebook.py'), process.execPath]
  const notebook = run(machine, 'unshare', [...OWN_NETWORK, ...command])
  const output = notebook.ok ? notebook.output : notebook.problem
  yield expectOutput('tslab as a kernel of Jupyter', output, /^42 with the package\nheartbeat True$/m)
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
function expectOutput(what, output, printed) {
  if (!printed.test(output)) throw new SetupError(`${what} printed unexpected output:\n${output}`)
  return `in place of zeromq.js: ${what}: fine`
}
