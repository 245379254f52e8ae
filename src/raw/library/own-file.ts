// Where this code is: in the package, or in the bundle of a program. What is beside it, and other packages, are found from here.

import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import { isAbsolute } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'

/** The URL of the file with this code. */
export const ownUrl: string = find(import.meta.url)

/** Its path. */
export const ownPath: string = fileURLToPath(ownUrl)

/** Loads what is beside that file, or installed for it. */
export const ownRequire: NodeJS.Require = createRequire(ownPath)

/**
 * In a bundle for CommonJS `import.meta.url` is empty, or it is the file that the bundler has read, which another machine does
 * not have. CommonJS has `__filename` instead. The package's own worker threads have neither, and are the program of their thread.
 */
function find(url: string | undefined): string {
  const file = typeof __filename === 'string' && isAbsolute(__filename) ? __filename : undefined
  if (url && (file === undefined || !url.startsWith('file:') || existsSync(fileURLToPath(url)))) return url
  return pathToFileURL(file ?? process.argv[1] ?? process.execPath).href
}
