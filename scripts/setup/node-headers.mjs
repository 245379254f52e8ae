// Finds the headers of Node and of its libuv, which each source of Node installs in its own way.

import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'

/** @typedef {import('./machine.mjs').Machine} Machine */
/**
 * The parts of `process` that describe an installation.
 *
 * @typedef {object} Installation
 * @property {string} execPath
 * @property {{ variables: object, target_defaults: { include_dirs?: string[] } }} config
 */

/**
 * @param {Installation} node
 * @returns {Pick<Machine, 'nodeHeaders' | 'libuvFolders'>}
 */
export function locateHeaders({ execPath, config }) {
  /** @type {{ node_prefix?: string, node_shared_libuv?: boolean }} */
  const { node_prefix: configuredPrefix, node_shared_libuv: isLibuvShared } = config.variables
  const prefix = dirname(dirname(execPath))
  const candidates = [prefix, configuredPrefix ?? prefix].map((each) => join(each, 'include/node'))
  const nodeHeaders = candidates.find((folder) => existsSync(join(folder, 'node_api.h'))) ?? null

  const includesLibuv = nodeHeaders === null ? !isLibuvShared : hasLibuvHeaders(nodeHeaders)
  // Homebrew's Node records the folder of its libuv. conda-forge's records a folder of the machine that built it
  const recorded = config.target_defaults.include_dirs ?? []
  return { nodeHeaders, libuvFolders: includesLibuv ? [] : [...recorded, join(prefix, 'include')] }
}

/** @param {string} folder */
export function hasLibuvHeaders(folder) {
  return existsSync(join(folder, 'uv.h'))
}

/**
 * Returns the compiler's options for the headers of Node and libuv. libuv's folder is searched last, because it
 * may also have the headers of other libraries.
 *
 * @param {Machine} machine
 */
export function nodeIncludeOptions({ nodeHeaders, libuvFolders }) {
  const libuv = libuvFolders.find(hasLibuvHeaders)
  return ['-isystem', String(nodeHeaders), ...(libuv === undefined ? [] : ['-idirafter', libuv])]
}
