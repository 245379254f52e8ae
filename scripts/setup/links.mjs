// The packages of this repository find each other in node_modules under their public names, as users' programs do.

import { existsSync, lstatSync, mkdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ownPackages } from '../compile/own-packages.mjs'

/** @typedef {import('./machine.mjs').Machine} Machine */

/** @param {Machine} machine */
function wanted({ project }) {
  const others = ownPackages.filter(({ folder }) => existsSync(join(project, folder, 'package.json')))
  if (others.length === 0) return []
  return [{ name: 'czmq', folder: '.' }, ...others].map(({ name, folder }) => ({
    path: join(project, 'node_modules', name),
    target: join(project, folder),
  }))
}

/**
 * @param {Machine} machine
 * @returns {boolean}
 */
export function areLinked(machine) {
  return wanted(machine).every(
    ({ path, target }) => existsSync(path) && realpathSync(path) === realpathSync(target),
  )
}

/** @param {Machine} machine */
export function link(machine) {
  for (const { path, target } of wanted(machine)) {
    if (lstatSync(path, { throwIfNoEntry: false })) rmSync(path, { recursive: true })
    mkdirSync(dirname(path), { recursive: true })
    symlinkSync(target, path, 'junction')
  }
}
