import { basename } from 'node:path'
import type { Addon } from './addon-interface.ts'
import { hasLibuv, loadNativeModule } from './native-module.ts'
import { ownRequire } from './own-file.ts'
import { nativeFolder, platformPackageFile } from './platform-package.ts'

/** Where the addon was found: in the package for the platform, or built from the sources. */
export interface AddonOrigin {
  /** The file. */
  readonly path: string
  /** `'package'` for a package of npm, `'build'` for `npm run build:native`. */
  readonly origin: 'package' | 'build'
}

/** The addon as it was loaded, which knows no library yet. */
export interface AddonFile extends AddonOrigin {
  readonly addon: Addon
}

/** Changed together with what the addon exports: one that was built for other sources would be called wrongly. */
const INTERFACE = 14

let found: AddonFile | null | undefined

/** The addon of this thread; null where there is none. koffi is not needed for that. */
export function addonFile(): AddonFile | null {
  if (found === undefined) found = hasLibuv() ? find() : null
  return found
}

function find(): AddonFile | null {
  const inPackage = platformPackageFile()
  return (inPackage === null ? null : open(inPackage, 'package')) ?? built()
}

/**
 * The addon that node-gyp-build finds: in `build/Release`, `build/Debug` or `prebuilds` of this package's folder `native`.
 * `CZMQ_PREBUILD` names another folder, such as one with a build for sanitizers.
 */
function built(): AddonFile | null {
  try {
    const folder = process.env.CZMQ_PREBUILD || nativeFolder()
    const path: string = ownRequire('node-gyp-build').resolve(folder)
    // node-gyp-build also looks beside Node's program, where the addon of another package may be
    return basename(path).startsWith('czmq') ? open(path, 'build') : null
  } catch {
    return null
  }
}

function open(path: string, origin: AddonOrigin['origin']): AddonFile | null {
  try {
    const addon = (origin === 'package' ? loadNativeModule(path) : ownRequire(path)) as Addon
    return addon.interface === INTERFACE ? { addon, path, origin } : null
  } catch {
    return null
  }
}
