// Installs the packages of this clone, as tarballs, in the project in the current directory.

import { installInProject } from './release/install.mjs'
import { runScript, SetupError, thisMachine } from './setup/machine.mjs'

const USAGE = `Usage: node ../czmq/scripts/install.mjs [options] [arguments for the package manager]

  --library=native  install the native package, with the patched libzmq (the default for a new project)
  --library=system  use the system's libczmq, for example for GSSAPI
  --native-only     add only the native package to a project that has czmq`

/** Matches options that resemble this script's options, except npm's `--libc`. */
const MISTYPED_OPTION = /^-+(lib(?!c)|nativ|system)/i

runScript('czmq', () => {
  const args = process.argv.slice(2)
  if (args.includes('--help') || args.includes('-h')) console.log(USAGE)
  else installInProject(thisMachine(), process.cwd(), parseOptions(args))
})

/** @param {string[]} args */
function parseOptions(args) {
  /** @type {import('./release/install.mjs').InstallOptions} */
  const options = { npmArgs: [] }
  for (let arg = args.shift(); arg !== undefined; arg = args.shift()) {
    if (arg === '--native-only') options.isNativeOnly = true
    else if (/^--library(=|$)/.test(arg)) options.library = parseKind(arg.split('=')[1] ?? args.shift())
    else {
      if (MISTYPED_OPTION.test(arg)) reportMistypedOption(arg, args[0])
      options.npmArgs.push(arg)
    }
  }
  if (!options.isNativeOnly) return options
  if (options.library === 'system') throw new SetupError('--native-only contradicts --library=system')
  options.library = 'native'
  return options
}

/**
 * Warns of an option that npm will ignore. Throws for a command such as `--libary system`, because npm would
 * install an unrelated package with the name "system".
 *
 * @param {string} option
 * @param {string | undefined} nextArg
 */
function reportMistypedOption(option, nextArg) {
  const problem = `unknown option ${JSON.stringify(option)}`
  if (nextArg === 'native' || nextArg === 'system') throw new SetupError(`${problem}\n${USAGE}`)
  console.error(`Warning: ${problem} is passed to the package manager\n${USAGE}`)
}

/** @param {string} value */
function parseKind(value = '') {
  if (value === 'native' || value === 'system') return value
  throw new SetupError(`--library must be native or system, not ${JSON.stringify(value)}`)
}
