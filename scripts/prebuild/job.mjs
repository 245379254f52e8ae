// One build: for what it is, where, and how its programs are started.

import { excerpt, run, SetupError } from '../setup/machine.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./targets.mjs').Target} Target */
/**
 * @typedef {object} Job
 * @property {Machine} machine
 * @property {Target} target
 * @property {string} folder of the sources and of all that is built from them
 * @property {string} date that files get
 */

/**
 * Runs a program that has to succeed.
 *
 * @param {Job} job
 * @param {string} program
 * @param {string[]} args
 * @returns {string} what it printed
 */
export function must({ machine, folder, date }, program, args) {
  const outcome = run(machine, program, args, {
    SOURCE_DATE_EPOCH: String(Date.parse(date) / 1000),
    LC_ALL: 'C',
    // Answers a test of libtool for which zig would compile all of musl
    lt_cv_prog_compiler_static_works: 'no',
    PKG_CONFIG_PATH: '',
    PKG_CONFIG_LIBDIR: `${folder}/prefix/lib/pkgconfig`,
  })
  if (!outcome.ok) throw new SetupError(`${program} failed:\n${excerpt(outcome.problem)}`)
  return outcome.output
}

/**
 * A program of the job's compiler.
 *
 * @param {Job} job
 * @param {import('./compilers/debian.mjs').Tool} name
 */
export function toolOf({ machine, target }, name) {
  return target.compiler.tool(machine, target, name)
}
