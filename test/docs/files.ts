import { readdirSync } from 'node:fs'
import { join } from 'node:path'

export const ROOT: string = join(import.meta.dirname, '../..')
export const FOLDERS: string[] = [
  '.ci',
  '.github',
  'benchmark',
  'docs',
  'examples',
  'native',
  'packages',
  'scripts',
  'src',
  'test',
]
const IGNORED_NAMES = /^(?:node_modules|dist(?:\.\w+)?|build|LICENSES|__pycache__)$/

/** The paths of the repository's files, without what is built or installed. */
export const files: string[] = [...readdirSync(ROOT), ...FOLDERS.flatMap(filesBelow)]
export const markdownFiles: string[] = files.filter((file) => file.endsWith('.md'))

function filesBelow(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter(({ name }) => !IGNORED_NAMES.test(name))
    .flatMap((entry) =>
      entry.isDirectory() ? filesBelow(`${folder}/${entry.name}`) : `${folder}/${entry.name}`,
    )
}
