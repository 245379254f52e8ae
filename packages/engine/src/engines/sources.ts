import { readFile } from 'node:fs/promises'
import { basename } from 'node:path'
import { fileURLToPath } from 'node:url'

/**
 * Reads the source files for `install`.
 *
 * @param files paths or URLs
 * @returns the base name and content of each file
 */
export function readSources(files: readonly (string | URL)[]): Promise<[name: string, text: string][]> {
  return Promise.all(
    files.map(async (file) => {
      const path = toPath(file)
      return [basename(path), await readFile(path, 'utf8')] as [string, string]
    }),
  )
}

function toPath(file: string | URL): string {
  if (typeof file !== 'string' && !(file instanceof URL))
    throw new TypeError('install() takes paths of source files, or their URLs')
  return file instanceof URL || file.startsWith('file:') ? fileURLToPath(file) : file
}
