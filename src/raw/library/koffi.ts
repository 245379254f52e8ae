import { realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { isMainThread } from 'node:worker_threads'
import type koffiModule from 'koffi'
import { addonFile } from './addon-file.ts'
import { missingPackage } from './missing-file.ts'
import { isMusl } from './musl.ts'
import { loadNativeModule } from './native-module.ts'
import { ownPath, ownRequire } from './own-file.ts'
import { inNodeModules } from './packages.ts'

export type { LibraryHandle, TypeObject } from 'koffi'

type Koffi = typeof koffiModule

/**
 * koffi. What it does itself is in one native file of a package for each platform; loading that one directly saves most of
 * its start, which goes into modules that look for the file and into functions that it no longer recommends.
 */
export const koffi: Koffi = load()

function load(): Koffi {
  const path = pathOfNative()
  // Before koffi begins, because this thread may be terminated meanwhile
  patch(path)
  const found = native(path) ?? whole()
  // It may be another file than expected
  patch(path)
  return found
}

/** Without this, koffi ends the process when a worker is terminated while it binds a function, and each worker leaves memory. */
function patch(path: string | null): void {
  if (isMainThread) return
  const file = (library: string) => (path === null ? '' : fileIn(path, library))
  const own = addonFile()
  own?.addon.patchKoffi(own.path, file(process.platform), file('musl'))
}

/** The folder of the package with the native files; null when it is not where this version of koffi has it. */
function pathOfNative(): string | null {
  const name = `@koromix/koffi-${process.platform}-${process.arch}`
  const main = inNodeModules('koffi/package.json', ownPath)
  try {
    return (
      (main && inNodeModules(name, main)) ?? dirname(createRequire(ownRequire.resolve('koffi')).resolve(name))
    )
  } catch {
    return null
  }
}

function fileIn(folder: string, system: string): string {
  return join(folder, `${system}_${process.arch}`, 'koffi.node')
}

/** @throws {@link CzmqError} `ERR_CZMQ_BUNDLE`. */
function whole(): Koffi {
  try {
    return ownRequire('koffi') as Koffi
  } catch (error) {
    throw (error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND'
      ? missingPackage('koffi', error)
      : error
  }
}

function native(path: string | null): Koffi | null {
  if (path === null) return null
  try {
    const found = loadNativeModule(
      realpathSync.native(fileIn(path, isMusl ? 'musl' : process.platform)),
    ) as Koffi
    return typeof found.load === 'function' ? found : null
  } catch {
    return null
  }
}
