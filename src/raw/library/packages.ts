import { existsSync, realpathSync } from 'node:fs'
import { dirname, sep } from 'node:path'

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
