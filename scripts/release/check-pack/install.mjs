// Installs the tarballs as npm will install the published packages, so npm must choose the native package
// itself.

import { existsSync, mkdtempSync, readdirSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SetupError, thisMachine } from '../../setup/machine.mjs'
import { findNpmScript } from './isolation.mjs'

/** @typedef {import('../pack/tarballs.mjs').Tarball} Tarball */

const NPM_OPTIONS = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error']

/** @param {Tarball} tarball */
export function isNative({ name }) {
  return name.startsWith('@czmq/native-')
}

/**
 * Returns the tarballs of czmq and of its native packages.
 *
 * @param {Tarball[]} packed
 */
export function selectCzmqTarballs(packed) {
  return packed.filter((each) => each.name === 'czmq' || isNative(each))
}

/**
 * Installs the tarballs in an empty folder, without install scripts. Throws unless npm chose the target's
 * native package and no other.
 *
 * @param {import('./isolation.mjs').NodeRunner} runNode runs npm
 * @param {Tarball[]} packed
 * @param {string} target such as `linux-x64-musl`
 * @returns {string} the folder
 */
export function installTarballs(runNode, packed, target) {
  const folder = mkdtempSync(join(tmpdir(), 'czmq-installed-'))
  const overrides = Object.fromEntries(
    packed.filter(isNative).map(({ name, file }) => [name, `file:${file}`]),
  )
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, type: 'module', overrides }))
  const files = packed.filter((each) => !isNative(each)).map(({ file }) => file)
  const [os, cpu, libc = 'glibc'] = target.split('-')
  const platform = [`--os=${os}`, `--cpu=${cpu}`, `--libc=${libc}`]
  runNode(folder, [findNpmScript(thisMachine()), 'install', ...NPM_OPTIONS, ...platform, ...files])
  const chosen = listPackages(folder, '@czmq').filter((name) => name.startsWith('native-'))
  const found = [...chosen, ...listPackages(folder, '@koromix')].join(', ')
  if (found !== `native-${target}, koffi-${os}-${cpu}`)
    throw new SetupError(`for ${target}, npm installed these native packages in ${folder}: ${found}`)
  return folder
}

/**
 * @param {string} folder
 * @param {string} scope
 */
function listPackages(folder, scope) {
  const path = join(folder, 'node_modules', scope)
  return existsSync(path) ? readdirSync(path) : []
}
