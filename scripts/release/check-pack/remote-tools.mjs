// Tests the packed @czmq/remote with NestJS, OpenAPI tools and OpenTelemetry. The project is
// test/package/remote-tools.

import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run, SetupError } from '../../setup/machine.mjs'
import { isNative } from './install.mjs'
import { findNpmScript } from './isolation.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./isolation.mjs').NodeRunner} NodeRunner */

const NPM_OPTIONS = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']
const programs = ['nestjs/dist/main.js', 'openapi/service.js', 'opentelemetry.js']

/**
 * @param {Machine} machine
 * @param {NodeRunner} runNode runs npm
 * @param {import('../pack/tarballs.mjs').Tarball[]} packed
 * @returns {Generator<string>} a report line for each check
 */
export function* testRemoteTools(machine, runNode, packed) {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'czmq-remote-tools-'))
  const folder = temporary.path
  cpSync(join(machine.project, 'test/package/remote-tools'), folder, { recursive: true })
  const manifest = join(folder, 'package.json')
  const natives = packed.filter(isNative).map(({ name, file }) => [name, `file:${file}`])
  const overrides = Object.fromEntries(natives)
  writeFileSync(manifest, JSON.stringify({ ...JSON.parse(readFileSync(manifest, 'utf8')), overrides }))
  const files = packed.filter(({ name }) => ['czmq', '@czmq/remote'].includes(name)).map(({ file }) => file)
  runNode(folder, [findNpmScript(machine), 'install', ...NPM_OPTIONS, ...files])
  runNode(folder, ['node_modules/typescript/bin/tsc', '-p', 'nestjs'])
  for (const program of programs) {
    // Each program prints a line after its last assertion
    const output = runNode(folder, [program]).trim()
    if (output === '') throw new SetupError(`${program} exited before its last assertion`)
    yield `${output}: fine`
  }
}

/**
 * Runs Node with the system's libraries, so it needs neither root nor a native package.
 *
 * @param {Machine} machine
 * @returns {NodeRunner}
 */
export function createSystemLibraryRunner(machine) {
  return (folder, args) => {
    const outcome = run({ ...machine, project: folder }, process.execPath, args, { CZMQ_LIBRARY: 'system' })
    if (!outcome.ok) throw new SetupError(`node ${args[0]} failed:\n${outcome.problem}`)
    return outcome.output
  }
}
