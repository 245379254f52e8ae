// Finds and hashes the files of a folder. Paths are Buffers, because file names need not be valid UTF-8.

import { createHash } from 'node:crypto'
import { closeSync, constants, fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import { sep } from 'node:path'

/** A file or folder that could not be read. */
export interface Problem {
  path: Buffer
  reason: string
}

export interface ScanResult {
  /** Paths relative to the folder, sorted bytewise so that the order is the same on every system. */
  files: Buffer[]
  /** The number of symbolic links and other special files. */
  skipped: number
  problems: Problem[]
}

/** `digest` is SHA-256, and `lines` is what `wc -l` counts. */
export interface FileDigest {
  digest: string
  lines: number
  bytes: number
}

export type FileResult = FileDigest | { reason: string }

const buffer = Buffer.allocUnsafe(256 * 1024)

/** Scans a folder recursively, skipping the excluded names. It follows no symbolic links. */
export function findFiles(folder: string, excluded: ReadonlySet<string>): ScanResult {
  const found: ScanResult = { files: [], skipped: 0, problems: [] }
  const folders: Buffer[] = [Buffer.of()]
  for (const path of folders) {
    try {
      for (const entry of readdirSync(joinPath(folder, path), { withFileTypes: true, encoding: 'buffer' })) {
        if (excluded.has(String(entry.name))) continue
        const inside = path.length === 0 ? entry.name : joinPath(path, entry.name)
        if (entry.isFile()) found.files.push(inside)
        else if (entry.isDirectory()) folders.push(inside)
        else found.skipped++
      }
    } catch (error) {
      found.problems.push({ path, reason: describeError(error) })
    }
  }
  found.files.sort(Buffer.compare)
  return found
}

export function hashFile(folder: string, path: Buffer): FileResult {
  try {
    // The file may have been replaced by a link, or by a FIFO that would block
    const { O_RDONLY, O_NONBLOCK, O_NOFOLLOW } = constants
    using file = new DisposableStack()
    const descriptor = file.adopt(
      openSync(joinPath(folder, path), O_RDONLY | O_NONBLOCK | O_NOFOLLOW),
      closeSync,
    )
    return fstatSync(descriptor).isFile() ? hashContent(descriptor) : { reason: 'it is no longer a file' }
  } catch (error) {
    return { reason: describeError(error) }
  }
}

function hashContent(descriptor: number): FileDigest {
  const hash = createHash('sha256')
  let lines = 0
  let bytes = 0
  for (let size = readSync(descriptor, buffer); size > 0; size = readSync(descriptor, buffer)) {
    const part = buffer.subarray(0, size)
    hash.update(part)
    bytes += size
    for (let at = part.indexOf(0x0a); at !== -1; at = part.indexOf(0x0a, at + 1)) lines++
  }
  return { digest: hash.digest('hex'), lines, bytes }
}

function joinPath(folder: string | Buffer, name: Buffer): Buffer {
  return Buffer.concat([Buffer.from(folder), Buffer.from(sep), name])
}

/** Leaves out the path, which may not be printable. */
function describeError(error: unknown): string {
  return (error as Error).message.replace(/, \w+( '.*)?$/s, '')
}
