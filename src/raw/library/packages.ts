import { existsSync, realpathSync } from 'node:fs'
import { dirname, sep } from 'node:path'

/**
 * The real path of something in the nearest `node_modules` above a file; null if there is none. Node's own resolver takes ten times as
 * long at the start of a program. Ask it if this finds nothing: only it knows of `NODE_PATH` and Yarn's Plug'n'Play.
 */
export function inNodeModules(name: string, from: string): string | null {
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
