import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type Entry, Inventory } from '../../src/index.ts'
import { getKnownText } from '../../src/target/secret.ts'
import { testFolder } from './folder.ts'

export type Files = Readonly<Record<string, string>>
type Options = Parameters<typeof Inventory.read>[1]

/**
 * Creates helpers for the calling suite. Both write files into a new folder, and `read` then reads the first
 * file.
 */
export function useInventoryFolder(): {
  save(files: Files): string
  read(files: Files, options?: Options): Promise<Record<string, Entry>>
} {
  const top = testFolder()
  after(() => top.remove())
  const save = (files: Files) => {
    const folder = mkdtempSync(join(top.path, 'case-'))
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), text)
    }
    return folder
  }
  return {
    save,
    read: (files, options) => entriesOf(join(save(files), Object.keys(files)[0] ?? ''), options),
  }
}

export async function entriesOf(path: string, options?: Options): Promise<Record<string, Entry>> {
  return Object.fromEntries([...(await Inventory.read(path, options))].map((entry) => [entry.name, entry]))
}

/** Formats an entry's URL, driver, password and enable secret, or returns its error. */
export function describeLogin(entry: Entry | undefined): string {
  if (entry === undefined || entry.error) return entry?.error?.message ?? 'missing'
  const { url, driver, password, secrets } = entry.target
  return [
    url,
    driver,
    ...[password, secrets?.enable].flatMap((each) => (each ? getKnownText(each) : [])),
  ].join(' ')
}
