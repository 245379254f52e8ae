// The location of this code: in the package, or in a program's bundle. Neighbouring files and other packages
// are resolved from there.

import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { isAbsolute } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** The URL of the file with this code. */
export const ownUrl: string = resolveOwnUrl(import.meta.url)

/** The path of the file with this code. */
export const ownPath: string = fileURLToPath(ownUrl)

/** A `require` that resolves from {@link ownPath}. */
export const ownRequire: NodeJS.Require = createRequire(ownPath)

/**
 * Returns the URL of the running file. In a CommonJS bundle, `import.meta.url` is empty, or names a source
 * file that exists only on the build machine, so `__filename` is used instead. In the package's own worker
 * threads, both may be missing. The running file is then the thread's main program, `process.argv[1]`.
 */
function resolveOwnUrl(url: string | undefined): string {
  const file = typeof __filename === 'string' && isAbsolute(__filename) ? __filename : undefined
  if (url && (file === undefined || !url.startsWith('file:') || existsSync(fileURLToPath(url)))) return url
  return pathToFileURL(file ?? process.argv[1] ?? process.execPath).href
}
