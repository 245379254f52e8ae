// The programs that a build needs; apt installs those that are missing.

import { findProgram } from '../setup/machine.mjs'
import { installByApt } from '../setup/package-managers.mjs'

/** @typedef {import('../setup/machine.mjs').Machine} Machine */

/** What the programs belong to that every build needs. */
export const common = {
  'dpkg-source': 'dpkg-dev',
  patch: 'patch',
  cmake: 'cmake',
  make: 'make',
  autoreconf: 'autoconf',
  aclocal: 'automake',
  libtoolize: 'libtool',
  'pkg-config': 'pkg-config',
}

/**
 * @param {Machine} machine
 * @param {Record<string, string>} needed packages by programs
 */
export function requirePrograms(machine, needed) {
  const missing = Object.entries(needed).filter(([name]) => findProgram(machine, name) === null)
  if (missing.length === 0) return
  const packages = missing.flatMap(([, owners]) => owners.split(' '))
  installByApt(machine, packages, missing.map(([name]) => name).join(', '))
}
