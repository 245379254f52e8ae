import { closeSync, constants, type Dirent, fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import { sep } from 'node:path'

/** Finds and reads the files of a folder. Paths are Buffers, because file names need not be valid UTF-8. */

/** A file or folder that could not be read. */
export interface Problem {
  path: Buffer
  reason: string
}

/** The result of scanning a folder. */
export interface ScanResult {
  /** Paths relative to the folder, sorted bytewise so that the order is the same on every system. */
  files: Buffer[]
  /** The number of special files of each kind, such as symbolic links. */
  skipped: Map<string, number>
  /** Folders that could not be read. */
  problems: Problem[]
}

/**
 * Scans a folder recursively, skipping the excluded names. Symbolic links are not followed, so there are no
 * cycles.
 */
export function findFiles(folder: string, excluded: ReadonlySet<string>): ScanResult {
  const found: ScanResult = { files: [], skipped: new Map(), problems: [] }
  const folders: Buffer[] = [Buffer.alloc(0)]
  for (let path = folders.pop(); path !== undefined; path = folders.pop()) {
    for (const entry of readEntries(folder, path, found.problems)) {
      if (excluded.has(entry.name.toString())) continue
      const inside = path.length === 0 ? entry.name : Buffer.concat([path, Buffer.from(sep), entry.name])
      if (entry.isFile()) found.files.push(inside)
      else if (entry.isDirectory()) folders.push(inside)
      else increment(found.skipped, describeKind(entry))
    }
  }
  found.files.sort(Buffer.compare)
  return found
}

function readEntries(folder: string, path: Buffer, problems: Problem[]): Dirent<Buffer>[] {
  try {
    return readdirSync(toAbsolutePath(folder, path), { withFileTypes: true, encoding: 'buffer' })
  } catch (error) {
    problems.push({ path, reason: describeError(error) })
    return []
  }
}

function describeKind(entry: Dirent<Buffer>): string {
  if (entry.isSymbolicLink()) return 'symbolic links'
  if (entry.isFIFO()) return 'FIFOs'
  return entry.isSocket() ? 'sockets' : 'devices'
}

function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1)
}

function toAbsolutePath(folder: string, path: Buffer): Buffer {
  return Buffer.concat([Buffer.from(folder + sep), path])
}

/** Returns the message of a file system error without the path, which may not be printable. */
export function describeError(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return error.message.replace(/, \w+( '.*)?$/s, '')
}

/** A part of a file. */
export interface FilePart {
  content: Buffer
  last: boolean
}

/** Yields the parts of a file, reusing `buffer` for each. The last part is shorter than the buffer. */
export function* readParts(folder: string, path: Buffer, buffer: Buffer): Generator<FilePart> {
  const descriptor = openFile(toAbsolutePath(folder, path))
  try {
    for (let last = false; !last;) {
      const content = fill(buffer, descriptor)
      last = content.length < buffer.length
      yield { content, last }
    }
  } finally {
    closeSync(descriptor)
  }
}

/**
 * Opens a regular file. Throws, without blocking or following a link, if it has been replaced by something
 * else.
 */
function openFile(path: Buffer): number {
  const { O_RDONLY, O_NONBLOCK, O_NOFOLLOW } = constants
  const descriptor = openSync(path, O_RDONLY | O_NONBLOCK | O_NOFOLLOW)
  if (fstatSync(descriptor).isFile()) return descriptor
  closeSync(descriptor)
  throw new Error('it is no longer a file')
}

/** Reads until the buffer is full or the file ends, and returns the filled part. */
function fill(buffer: Buffer, descriptor: number): Buffer {
  let size = 0
  while (size < buffer.length) {
    const more = readSync(descriptor, buffer, size, buffer.length - size, null)
    if (more === 0) break
    size += more
  }
  return buffer.subarray(0, size)
}
