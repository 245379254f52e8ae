// Writes Electron's archive format, which is too simple to need a dependency.

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

type Entry = { files: Record<string, Entry> } | { size: number; offset?: string; unpacked?: true }

/** Packs a folder. Files whose relative paths match `unpack` are put in `ARCHIVE.unpacked` instead. */
export function writeArchive(folder: string, archive: string, unpack?: RegExp): void {
  const contents: Buffer[] = []
  let length = 0

  function add(path: string): Entry {
    const source = join(folder, path)
    if (statSync(source).isDirectory())
      return { files: Object.fromEntries(readdirSync(source).map((name) => [name, add(join(path, name))])) }
    const content = readFileSync(source)
    if (unpack?.test(path)) {
      const target = join(`${archive}.unpacked`, path)
      mkdirSync(dirname(target), { recursive: true })
      writeFileSync(target, content)
      return { size: content.length, unpacked: true }
    }
    const offset = String(length)
    contents.push(content)
    length += content.length
    return { size: content.length, offset }
  }

  const header = encodeHeader(add(''))
  writeFileSync(archive, Buffer.concat([header, ...contents]))
}

/** Returns two of Chromium's pickles: the first holds the size of the second, which holds the index as JSON. */
function encodeHeader(index: Entry): Buffer {
  const json = Buffer.from(JSON.stringify(index))
  const padded = Math.ceil(json.length / 4) * 4
  const header = Buffer.alloc(16 + padded)
  for (const [place, size] of [4, padded + 8, padded + 4, json.length].entries())
    header.writeUInt32LE(size, place * 4)
  json.copy(header, 16)
  return header
}
