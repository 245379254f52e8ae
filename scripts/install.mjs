// Installs the packages of this clone, as tarballs, in the project in the current directory.

import { installInProject } from './release/install.mjs'
import { runScript, SetupError, thisMachine } from './setup/machine.mjs'

const USAGE = `Usage: node ../czmq/scripts/install.mjs [options] [arguments for npm install]

  --library=native  install the native package, with the patched libzmq (the default for a new project)
  --library=system  use the system's libczmq, for example for PGM, NORM or GSSAPI
  --native-only     add only the native package to a project that has czmq`

/**
 * Matches misspellings of this script's options, but not npm's own `--libc`. They are rejected, because npm
 * would ignore the unknown option, and treat a value after it as a package to install.
 */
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
    else if (MISTYPED_OPTION.test(arg))
      throw new SetupError(`unknown option ${JSON.stringify(arg)}\n${USAGE}`)
    else options.npmArgs.push(arg)
  }
  if (!options.isNativeOnly) return options
  if (options.library === 'system') throw new SetupError('--native-only contradicts --library=system')
  options.library = 'native'
  return options
}

/** @param {string} value */
function parseKind(value = '') {
  if (value === 'native' || value === 'system') return value
  throw new SetupError(`--library must be native or system, not ${JSON.stringify(value)}`)
}
