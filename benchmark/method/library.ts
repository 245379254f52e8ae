// Selects the libzmq that czmq uses in the benchmarks.

import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { settings } from './settings.ts'

/** The folder in `packages` with the native package for this machine. */
export const NATIVE_FOLDER = `native-${process.platform}-${process.arch}`

export const SYSTEM_LIBRARY_ENV = { CZMQ_LIBRARY: 'system' }

function findNativeFile(checkout: string): string | null {
  const file = resolve(checkout, 'packages', NATIVE_FOLDER, 'czmq.node')
  return existsSync(file) ? file : null
}

/** The library that users get, with the patched libzmq. Null unless `npm run build:prebuilt` has run. */
export const nativeFile: string | null = findNativeFile(join(import.meta.dirname, '../..'))

/**
 * Selects the native package for this process and its children, unless `CZMQ_LIBRARY` is set or the base
 * checkout has no native package.
 */
export function preferNativePackage(): void {
  if (nativeFile && (!settings.base || findNativeFile(settings.base))) process.env.CZMQ_LIBRARY ??= nativeFile
}

/** Returns whether this checkout's native package is selected. */
export function usesNativePackage(): boolean {
  return process.env.CZMQ_LIBRARY === nativeFile
}

/**
 * Returns the environment for the base checkout. A native package contains the addon, so that checkout must
 * use its own native package.
 */
export function baseLibraryEnv(): Record<string, string> {
  if (!settings.base || !usesNativePackage()) return {}
  const file = findNativeFile(settings.base)
  if (!file) throw new Error(`${settings.base} has no native package. Build it, or unset CZMQ_LIBRARY`)
  return { CZMQ_LIBRARY: file }
}
