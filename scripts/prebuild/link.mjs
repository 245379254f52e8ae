// Compiles the addon for a target, and links it with the libraries into one binary.

import { basename } from 'node:path'
import { listNativeSources } from '../compile/native.mjs'
import { nodeIncludeOptions } from '../setup/machine.mjs'
import { flagsOf } from './compile.mjs'
import { must, toolOf } from './job.mjs'

/** @typedef {import('./job.mjs').Job} Job */

const addonFlags = ['-std=gnu11', '-fvisibility=hidden', '-Wall', '-Wextra', '-Werror']

/**
 * @param {Job} job with the archives of the libraries in its folder
 * @returns {string} the file
 */
export function linkBinary(job) {
  const library = (/** @type {string} */ name) => `${job.folder}/prefix/lib/${name}.a`
  return job.target.system.link(job, compileAddon(job), {
    whole: [library('libczmq'), library('libzmq')],
    others: [library('libsodium')],
  })
}

/** @param {Job} job */
function compileAddon(job) {
  job.machine.say('Building the addon')
  const { machine, target, folder } = job
  const include = nodeIncludeOptions(machine)
  return [...listNativeSources(machine), ...(target.system.sources ?? [])].map((source) => {
    const object = `${folder}/${basename(source, '.c')}.o`
    must(job, toolOf(job, 'cc'), [
      ...[...addonFlags, ...flagsOf(job), ...target.system.addonFlags, ...include],
      ...['-c', '-o', object, source],
    ])
    return object
  })
}
