import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

const ROOT = join(import.meta.dirname, '../..')

/** Matches a quoted relative module path, in an import or as the program of a worker. */
const MODULE_PATH_PATTERN = /['"](\.\.?\/[\w./-]+)\.[jt]s['"]/g

/**
 * Returns the modules of `src` that are among these files, or that they import, directly or through other
 * files of `test`.
 */
export function sourcesNamedBy(files: readonly string[]): string[] {
  const found = new Set(files.map((file) => file.replaceAll('\\', '/')))
  for (const file of found) {
    if (file.startsWith('src/') || !existsSync(join(ROOT, file))) continue
    for (const [, path] of readFileSync(join(ROOT, file), 'utf8').matchAll(MODULE_PATH_PATTERN))
      found.add(posix.join(posix.dirname(file), `${path}.ts`))
  }
  return [...found].filter((file) => file.startsWith('src/'))
}
