import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'

/** The folder in `packages` with the native package for this machine. */
export const NATIVE_FOLDER = `native-${process.platform}-${process.arch}`

/** Returns the library of a checkout's native package, or null if it was not built. */
export function findNativeFile(checkout: string): string | null {
  const file = resolve(checkout, 'packages', NATIVE_FOLDER, 'czmq.node')
  return existsSync(file) ? file : null
}

/**
 * The native package's library, with the patched libzmq that users get. Null unless `npm run build:prebuilt`
 * has run.
 */
export const nativeFile: string | null = findNativeFile(join(import.meta.dirname, '..'))

/** Makes czmq use that library in this process and its children, unless `CZMQ_LIBRARY` is set. */
export function preferNativePackage(): void {
  if (nativeFile) process.env.CZMQ_LIBRARY ??= nativeFile
}

/** The environment that makes czmq search for a library. In a checkout, it finds the system's. */
export const DEFAULT_LIBRARY_ENV = { CZMQ_LIBRARY: '' }
