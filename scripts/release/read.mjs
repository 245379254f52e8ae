// Reads the manifest and file list of a tarball.

import { run, SetupError } from '../setup/machine.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */
/** @typedef {import('./pack/tarballs.mjs').Tarball} Tarball */

/**
 * @typedef {object} Package
 * @property {import('./versions.mjs').Manifest} manifest
 * @property {Map<string, number>} files their sizes in bytes
 * @property {string[]} libraries the libraries in the native binary, if any, including the compiler's
 * @property {Record<string, import('../prebuild/sources.mjs').Source>} sources what the native binary was built from
 */

/**
 * @param {Machine} machine
 * @param {Tarball} tarball
 * @returns {Package}
 */
export function readPackage(machine, { file, entries }) {
  const read = (/** @type {string} */ name) => JSON.parse(runTar(machine, ['xzOf', file, `package/${name}`]))
  const versions = entries.includes('versions.json') ? read('versions.json') : { sources: {} }
  return {
    manifest: read('package.json'),
    files: parseSizes(runTar(machine, ['tzvf', file])),
    libraries: Object.keys({ ...versions.sources, ...versions.compiler }),
    sources: versions.sources,
  }
}

/**
 * @param {Machine} machine
 * @param {string[]} args
 */
function runTar(machine, args) {
  const outcome = run(machine, 'tar', args)
  if (!outcome.ok) throw new SetupError(`tar ${args.join(' ')} failed:\n${outcome.problem}`)
  return outcome.output
}

/**
 * @param {string} listing the output of `tar tv`: permissions, owner, size, date, time, name
 * @returns {Map<string, number>}
 */
function parseSizes(listing) {
  const lines = listing.trim().split('\n')
  return new Map(
    lines.map((line) => {
      const [, size = '', name = ''] = /^\S+\s+\S+\s+(\d+)\s+\S+\s+\S+\s+package\/(.*)$/.exec(line) ?? []
      return [name, Number(size)]
    }),
  )
}
