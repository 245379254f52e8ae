import { join } from 'node:path'
import { isMusl } from './musl.ts'
import { ownPath, ownRequire } from './own-file.ts'
import { inNodeModules } from './packages.ts'

/** The package with libczmq and the addon in one file, where there is one for the platform. */
export const packageName: string = `@czmq/native-${process.platform}-${process.arch}${isMusl ? '-musl' : ''}`

let found: string | null | undefined

/** The file of that package; null when it is not installed. Looked for once, because that takes files and folders. */
export function platformPackageFile(): string | null {
  if (found === undefined) found = resolve()
  return found
}

function resolve(): string | null {
  try {
    return inNodeModules(`${packageName}/czmq.node`, ownPath) ?? ownRequire.resolve(packageName)
  } catch {
    return null
  }
}

/** Returns the folder `native` of this package. It throws in a bundle that is deployed without the package. */
export function nativeFolder(): string {
  return join(ownRequire.resolve('czmq/package.json'), '../native')
}

/** Returns the same kind of file if an installation from a git URL has built one, because the system had no libczmq. */
export function builtAtInstallation(): string | null {
  try {
    return ownRequire.resolve(join(nativeFolder(), `prebuilds/${process.platform}-${process.arch}/czmq.node`))
  } catch {
    return null
  }
}
