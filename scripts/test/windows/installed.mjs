// Installs the tarballs with npm for Windows, in an empty folder and without install scripts, and runs the
// tests of test/package/installed there.

import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { availableParallelism, loadavg, tmpdir } from 'node:os'
import { join } from 'node:path'
import { startPasswordServer } from '../../../packages/device/test/bed/passwords.ts'
import { HAS_TELNETD, startTelnetd } from '../../../packages/device/test/bed/telnetd.ts'
import { targetOf } from '../../prebuild/targets.mjs'
import { findNpmScript } from '../../release/check-pack/isolation.mjs'
import { packTarballs } from '../../release/pack/tarballs.mjs'
import { run, SetupError, shortenOutput } from '../../setup/machine.mjs'
import { installWithApt } from '../../setup/package-managers.mjs'
import { runMocha } from './mocha.mjs'
import { toWindowsPath } from './wine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('../judge.mjs').Result} Result */
/** @typedef {import('./mocha.mjs').Task} Task */

/**
 * The time limit from the start of npm install to the first message. It is scaled up on an overloaded
 * machine.
 */
const MAX_FIRST_MESSAGE_SECONDS = 15
const INSTALL_ARGS = ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']

/**
 * Packs all packages, and installs them for Windows with this machine's npm. That also fills npm's cache.
 *
 * @param {Machine} machine
 */
export function installProject(machine) {
  if (!HAS_TELNETD) installWithApt(machine, ['busybox-static'], 'busybox telnetd')
  const packed = packTarballs(machine, [targetOf('win32-x64')])
  const folder = createEmptyProject()
  const { ssh2 } = JSON.parse(readFileSync(join(machine.project, 'package.json'), 'utf8')).devDependencies
  const options = ['--prefix', folder, '--os=win32', '--cpu=x64', '--force']
  runNpm(machine, [...INSTALL_ARGS, ...options, ...packed.map(({ file }) => file), `ssh2@${ssh2}`])
  const own = packed.filter(({ name }) => /^czmq$|native/.test(name)).map(({ file }) => file)
  return {
    firstMessage: (/** @type {Task} */ task) => timeFirstMessage(machine, own, task),
    test: (/** @type {Task} */ task) => testPackages(folder, task),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  }
}

/** Creates a project whose path contains a space and a non-ASCII letter, as many users' paths do. */
function createEmptyProject() {
  const folder = mkdtempSync(join(tmpdir(), 'czmq Zoë-'))
  writeFileSync(join(folder, 'package.json'), '{ "private": true, "type": "module" }\n')
  return folder
}

/**
 * @param {Machine} machine
 * @param {string[]} args
 */
function runNpm(machine, args) {
  const outcome = run(machine, 'npm', args)
  if (!outcome.ok) throw new SetupError(`npm ${args[0]} failed:\n${shortenOutput(outcome.problem)}`)
  return outcome.output.trim()
}

/**
 * @param {Machine} machine
 * @param {string[]} files the tarballs of czmq and of its native package
 * @param {Task} task
 * @returns {Promise<Result>}
 */
async function timeFirstMessage(machine, files, { wine, node }) {
  const cwd = createEmptyProject()
  const setting = (/** @type {string} */ name) => runNpm(machine, ['config', 'get', name])
  const cache = [
    '--offline',
    `--cache=${toWindowsPath(setting('cache'))}`,
    `--registry=${setting('registry')}`,
  ]
  const command = [
    toWindowsPath(findNpmScript(machine)),
    ...INSTALL_ARGS,
    ...cache,
    ...files.map(toWindowsPath),
  ]
  const options = { cwd, log: join(cwd, 'output.txt'), deadline: 300_000 }
  cpSync(join(machine.project, 'examples/push-pull/socket.ts'), join(cwd, 'hello.mjs'))
  const start = performance.now()
  const installed = await wine.run(node, command, options)
  const { status, output } = installed.status === 0 ? await wine.run(node, ['hello.mjs'], options) : installed
  const seconds = (performance.now() - start) / 1000
  rmSync(cwd, { recursive: true, force: true })
  const limit = MAX_FIRST_MESSAGE_SECONDS * Math.max(1, (loadavg()[0] ?? 0) / availableParallelism())
  const text = `${seconds.toFixed(1)} s after npm install (at this load at most ${limit.toFixed(0)}), with exit code ${status}: ${output}`
  console.log(`  ${text}`)
  const failures = status === 0 && output === 'hello\n' && seconds <= limit ? [] : [text]
  return {
    passed: 1 - failures.length,
    failed: failures.length,
    skipped: 0,
    failures,
    skips: [],
    problems: [],
    times: {},
  }
}

/**
 * @param {string} folder
 * @param {Task} task
 */
async function testPackages(folder, task) {
  for (const name of ['package/installed', 'helpers'])
    cpSync(join(task.compiled, 'test', name), join(folder, name), { recursive: true })
  const tests = join(folder, 'package/installed')
  const files = readdirSync(tests).map((name) => join(tests, name))
  const [ssh, telnet] = await Promise.all([startPasswordServer(), startTelnetd()])
  try {
    const ports = { CZMQ_TEST_SSH: String(ssh.port), CZMQ_TEST_TELNET: String(telnet.port) }
    return await runMocha(task, files.map(toWindowsPath), ports)
  } finally {
    await Promise.all([ssh.stop(), telnet.stop()])
  }
}
