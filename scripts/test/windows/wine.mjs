// Runs Windows programs under Wine, each with a time limit.

import { spawn, spawnSync } from 'node:child_process'
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { run, SetupError } from '../../setup/machine.mjs'
import { provideWine } from './unpacked-wine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {{ status: number | null, signal: string | null, late: boolean, output: string }} Ending */

/**
 * A Wine environment, whose registry and drives are in a folder of the clone.
 *
 * @typedef {object} Wine
 * @property {(program: string, args: string[], options: Options) => Promise<Ending>} run
 * @property {() => void} end kills all remaining programs
 */

/**
 * @typedef {object} Options
 * @property {string} log the output file; under Wine, Node's standard streams must be files
 * @property {number} deadline milliseconds after which the program is killed
 * @property {Record<string, string>} [env]
 * @property {string} [cwd] the project by default
 */

/**
 * Prepares a Wine environment. Downloads Wine if it is missing.
 *
 * @param {Machine} machine
 * @returns {Wine}
 */
export function startWine(machine) {
  const { loader, server } = provideWine(machine)
  const prefix = join(machine.project, 'build/windows/wine')
  mkdirSync(prefix, { recursive: true })
  const env = {
    // Omit the variables that npm sets for its scripts, because they contain Linux paths
    ...Object.fromEntries(Object.entries(machine.env).filter(([name]) => !/^npm_/i.test(name))),
    WINEPREFIX: prefix,
    WINEDEBUG: '-all',
    // Disable Mono and Gecko, because Wine would open a window for them. Also disable the debugger, which
    // turns a crash into exit code 0
    WINEDLLOVERRIDES: 'mscoree,mshtml,winedbg.exe=',
    // The encoding of file names
    LC_ALL: 'C.UTF-8',
    NO_COLOR: '1',
  }
  // Use no pipes, because Wine's background services would keep them open
  const quiet = /** @type {const} */ ({ env, stdio: 'ignore', timeout: 600_000 })
  // Keep the Wine server running for a minute after each program, so that the next one need not start it
  // again
  spawnSync(server, ['-p60'], quiet)
  if (spawnSync(loader, ['wineboot'], quiet).status !== 0)
    throw new SetupError(`Wine does not start in ${prefix}. Remove that folder, and try again.`)
  return {
    run: (program, args, options) =>
      spawnInWine(options.cwd ?? machine.project, [loader, program, ...args], env, options),
    end: () => void run(machine, server, ['-k'], { WINEPREFIX: prefix }),
  }
}

/**
 * Converts a path for programs in Wine. On real Windows, returns it unchanged.
 *
 * @param {string} path
 */
export function toWindowsPath(path) {
  return process.platform === 'win32' ? path : `Z:${path.replaceAll('/', '\\')}`
}

/**
 * @param {string} cwd
 * @param {[string, ...string[]]} command
 * @param {NodeJS.ProcessEnv} env
 * @param {Options} options
 * @returns {Promise<Ending>}
 */
function spawnInWine(cwd, [loader, ...args], env, { log, deadline, env: more }) {
  const file = openSync(log, 'w')
  const input = openSync('/dev/null', 'r')
  // Start a new process group, so that the program's children can be killed with it
  const child = spawn(loader, args, {
    cwd,
    env: { ...env, ...more },
    stdio: [input, file, file],
    detached: true,
  })
  for (const each of [file, input]) closeSync(each)
  let late = false
  const timer = setTimeout(() => {
    late = true
    killGroup(child.pid)
  }, deadline)
  return new Promise((resolve, reject) => {
    child.once('error', reject)
    child.once('exit', (status, signal) => {
      clearTimeout(timer)
      resolve({ status, signal, late, output: readFileSync(log, 'utf8') })
    })
  })
}

/** @param {number | undefined} leader */
function killGroup(leader) {
  if (leader === undefined) return
  try {
    process.kill(-leader, 'SIGKILL')
  } catch {
    // The group has already exited
  }
}
