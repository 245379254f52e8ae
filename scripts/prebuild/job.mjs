// The settings of one build, and helpers that run its tools.

import { run, SetupError, shortenOutput } from '../setup/machine.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./targets.mjs').Target} Target */
/**
 * @typedef {object} Job
 * @property {Machine} machine
 * @property {Target} target
 * @property {string} folder contains the sources and the build output
 * @property {string} date the fixed date of the build, which makes it reproducible
 */

/**
 * Runs a program in the build's environment, and throws if it fails.
 *
 * @param {Job} job
 * @param {string} program
 * @param {string[]} args
 * @returns {string} the program's stdout
 */
export function must({ machine, folder, date }, program, args) {
  const outcome = run(machine, program, args, {
    SOURCE_DATE_EPOCH: String(Date.parse(date) / 1000),
    LC_ALL: 'C',
    // CMake 4 refuses projects that declare a version before 3.5, as libzmq and libczmq do
    CMAKE_POLICY_VERSION_MINIMUM: '3.5',
    // Skips a libtool probe for which zig would compile all of musl
    lt_cv_prog_compiler_static_works: 'no',
    PKG_CONFIG_PATH: '',
    PKG_CONFIG_LIBDIR: `${folder}/prefix/lib/pkgconfig`,
  })
  if (!outcome.ok) throw new SetupError(`${program} failed:\n${shortenOutput(outcome.problem)}`)
  return outcome.output
}

/**
 * Returns the name or path of a tool in the job's toolchain.
 *
 * @param {Job} job
 * @param {import('./compilers/debian.mjs').Tool} name
 */
export function toolOf({ machine, target }, name) {
  return target.compiler.tool(machine, target, name)
}
