import { Module } from 'node:module'
import { toNamespacedPath } from 'node:path'
import { ownRequire } from './own-file.ts'

/**
 * Whether the runtime has the real libuv, which only Node does. Bun aborts the process on `uv_poll`. Deno's
 * emulation loses events, and frees memory twice at process exit.
 */
export function hasLibuv(): boolean {
  return !('bun' in process.versions || 'deno' in process.versions)
}

/**
 * Returns the exports of a `.node` file, given its real path. `require` would resolve the path again, which
 * takes longer than loading the file. The module is added to `require.cache`, so that each thread initialises
 * it only once.
 */
export function loadNativeModule(path: string): unknown {
  if (!hasLibuv() || 'pnp' in process.versions) return ownRequire(path)
  const cached = ownRequire.cache[path]
  if (cached) return cached.exports
  const module = new Module(path)
  process.dlopen(module, toNamespacedPath(path))
  ownRequire.cache[path] = Object.assign(module, { filename: path, loaded: true })
  return module.exports
}
