import { existsSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join, sep } from 'node:path'
import { ownPath, ownRequire } from './own-file.ts'

/** The packages through which a project can depend on czmq. */
const DEPENDENTS = ['@czmq/remote', '@czmq/engine', '@czmq/device']

let cachedFolder: string | null | undefined

/** Returns the folder of the package czmq, or null in a bundle that is deployed without that package. */
export function packageFolder(): string | null {
  if (cachedFolder === undefined) cachedFolder = findPackageFolder()
  return cachedFolder
}

function findPackageFolder(): string | null {
  // Try the parent of `dist` first. Node's resolver is slow, and is needed only if this code is bundled
  const parent = join(ownPath, '../..')
  if (attempt(() => existsSync(join(parent, 'native/io/send-pool.c')))) return parent
  let manifest = attempt(() => ownRequire.resolve('czmq/package.json'))
  // With pnpm, a bundle can resolve only its project's direct dependencies, so also search from the packages
  // that depend on czmq
  for (const name of DEPENDENTS)
    manifest ??= attempt(() => createRequire(ownRequire.resolve(name)).resolve('czmq/package.json'))
  manifest ??= findInNodeModules('.pnpm/node_modules/czmq/package.json', ownPath)
  return manifest && dirname(manifest)
}

/**
 * Locates a dependency of czmq. Calls `find` with the running file as the starting point, and then with
 * czmq's `package.json`. The second attempt is needed if czmq is bundled in a pnpm project. Returns
 * null if both attempts fail. Errors from `find` are ignored.
 */
export function findDependency(find: (from: string) => string | null): string | null {
  const found = attempt(() => find(ownPath))
  const folder = found === null ? packageFolder() : null
  if (folder === null || folder === join(ownPath, '../..')) return found
  return attempt(() => find(join(folder, 'package.json')))
}

function attempt<T>(action: () => T): T | null {
  try {
    return action()
  } catch {
    return null
  }
}

/**
 * Returns the real path of `name` in the nearest `node_modules` above a file, or null. At startup, this is
 * ten times as fast as Node's resolver. If the result is null, callers must fall back to Node's resolver,
 * which also supports `NODE_PATH` and Yarn's Plug'n'Play.
 */
export function findInNodeModules(name: string, from: string): string | null {
  if ('pnp' in process.versions) return null
  try {
    for (
      let inner = from, folder = dirname(from);
      folder !== inner;
      inner = folder, folder = dirname(folder)
    ) {
      const path = `${folder}${sep}node_modules${sep}${name}`
      if (existsSync(path)) return realpathSync.native(path)
    }
  } catch {
    // Node's permission model does not allow reading this folder
  }
  return null
}
