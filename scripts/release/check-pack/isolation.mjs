// Runs Node in an environment without compilers and without the system's ZeroMQ libraries.

import { mkdirSync, mkdtempSync, realpathSync, symlinkSync } from 'node:fs'
import { basename, delimiter, join } from 'node:path'
import { cacheFolder } from '../../prebuild/folders.mjs'
import { findProgram, run, SetupError, shortenOutput } from '../../setup/machine.mjs'

/** @typedef {import('../../setup/machine.mjs').Machine} Machine */
/** @typedef {import('../../setup/machine.mjs').Outcome} Outcome */
/**
 * Runs Node in a folder, and returns its output. If `beside` is given, a second Node runs with those
 * arguments at the same time.
 *
 * @typedef {(folder: string, args: string[], beside?: string[]) => string} NodeRunner
 */

const HIDDEN_LIBRARIES = /^lib(czmq|zmq|sodium)\.so/
/** The environment variables that programs need to reach the registry. */
const NETWORK_VARIABLES = /^(NODE_EXTRA_CA_CERTS|(https?|no)_proxy)$/i
/**
 * A bash script that hides files, and then runs one or two programs. Its arguments are, in order:
 *
 * - the files to hide, followed by `--`
 * - the working folder
 * - the number of environment variables, then the variables
 * - the number of words in the background command (0 for none), then those words
 * - the main command
 */
const ISOLATION_SCRIPT = `while [ "$1" != -- ]; do mount --bind /dev/null "$1" || exit 1; shift; done; shift; cd "$1"; shift
settings=("\${@:2:$1}"); shift $(($1 + 1))
count=$1; shift
if [ "$count" -gt 0 ]; then env -i "\${settings[@]}" "\${@:1:count}" & other=$!; fi
shift "$count"
env -i "\${settings[@]}" "$@" || exit
[ "$count" = 0 ] || wait "$other"`

/**
 * Returns a function that runs Node in a mount namespace where the system's libraries are hidden. HOME is in
 * the user's cache folder, so that package managers keep their downloads between runs.
 *
 * @param {Machine} machine
 * @param {string[]} node the command that starts Node, ending with its executable
 * @param {string[]} path further folders for PATH
 * @param {Record<string, string>} env further variables
 * @returns {NodeRunner}
 */
export function createIsolatedRunner(machine, node, path = [], env = {}) {
  const problem = run(machine, 'unshare', ['-m', 'true'])
  if (!problem.ok) throw new SetupError(`cannot hide the system's libraries: ${problem.problem}`)
  const files = findLibraryFiles(machine)
  const own = mkdtempSync(join(machine.project, 'build/pack/world-'))
  const programs = join(own, 'programs')
  mkdirSync(programs)
  symlinkSync(String(node.at(-1)), join(programs, 'node'))
  const temporary = join(own, 'temporary')
  mkdirSync(temporary)
  const home = cacheFolder(machine, 'home')
  mkdirSync(home, { recursive: true })
  const network = Object.entries(machine.env).filter(([name]) => NETWORK_VARIABLES.test(name))
  const settings = [
    `PATH=${[programs, ...path].join(delimiter)}`,
    `HOME=${home}`,
    `TMPDIR=${temporary}`,
    ...Object.entries(env).map((each) => each.join('=')),
    ...network.map((each) => each.join('=')),
  ]
  return (folder, args, beside) => {
    const second = beside ? [...node, ...beside] : []
    const counted = [settings, second].flatMap((each) => [String(each.length), ...each])
    const words = [...files, '--', folder, ...counted, ...node, ...args]
    const outcome = run(machine, 'unshare', ['-m', 'bash', '-c', ISOLATION_SCRIPT, 'bash', ...words])
    if (!outcome.ok)
      throw new SetupError(`${basename(folder)}: node ${args[0]} failed:\n${shortenOutput(outcome.problem)}`)
    return outcome.output
  }
}

/**
 * Returns the files of the system's libczmq, libzmq and libsodium. Symbolic links are omitted, because hiding
 * a file also hides it from its links.
 *
 * @param {Machine} machine
 */
function findLibraryFiles(machine) {
  const found = run(machine, 'find', [
    '/lib/',
    '/usr/lib/',
    '/usr/local/lib/',
    '-name',
    'lib*.so*',
    '-type',
    'f',
  ])
  return found.output.split('\n').filter((path) => HIDDEN_LIBRARIES.test(basename(path)))
}

/**
 * Returns the path of npm's main script, so that any Node can run it.
 *
 * @param {Machine} machine
 */
export function findNpmScript(machine) {
  const npm = findProgram(machine, 'npm')
  if (npm === null) throw new SetupError('npm is not in PATH')
  return realpathSync(npm)
}
