import { existsSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

const ROOT = join(import.meta.dirname, '../..')

/** A relative path of a module in quotes: of an import, or of the program of a worker. */
const MODULE = /['"](\.\.?\/[\w./-]+)\.[jt]s['"]/g

/** The modules of `src` that are among these files, or that they name, directly or by way of other files of `test`. */
export function sourcesNamedBy(files: readonly string[]): string[] {
  const found = new Set(files.map((file) => file.replaceAll('\\', '/')))
  for (const file of found) {
    if (file.startsWith('src/') || !existsSync(join(ROOT, file))) continue
    for (const [, path] of readFileSync(join(ROOT, file), 'utf8').matchAll(MODULE))
      found.add(posix.join(posix.dirname(file), `${path}.ts`))
  }
  return [...found].filter((file) => file.startsWith('src/'))
}
