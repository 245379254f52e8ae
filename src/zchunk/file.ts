import { constants, writeSync } from 'node:fs'
import { integer } from '../common/arguments.ts'
import { CzmqError } from '../common/errors.ts'
import { readUpTo, withFile } from '../common/files.ts'
import { MAX_CHUNK_BYTES, newChunk, pointer, readContent } from './content.ts'
import type { Zchunk } from './kind.ts'

const { O_RDONLY, O_WRONLY, O_CREAT, O_TRUNC } = constants
const MAX_FILE_OFFSET = Number.MAX_SAFE_INTEGER

/**
 * Reads a chunk from a file. It is shorter than `bytes` if the file ends first, and empty past the end. The
 * caller owns the result.
 *
 * C: `zchunk_read`
 * @param file - The path.
 * @param bytes - The number of bytes to read, at most 2147483647. This is also the chunk's capacity.
 * @param offset - The position in the file to read from.
 * @throws {@link CzmqError} `ENOENT`, `EACCES`, `EISDIR`, …; `EINVAL` for a device or a pipe; `ENOMEM`.
 */
export function read(file: string, bytes: number, offset = 0): Zchunk {
  const maxBytes = integer('bytes', bytes, 0, MAX_CHUNK_BYTES)
  const start = integer('offset', offset, 0, MAX_FILE_OFFSET)
  const content = withFile('zchunk_read', file, O_RDONLY, (descriptor) =>
    readUpTo(descriptor, start, maxBytes, 'zchunk_read'),
  )
  return newChunk(content, maxBytes)
}

/**
 * Writes the content of a chunk to a file. Without `offset`, it replaces the file; with `offset`, the rest of
 * the file is kept.
 *
 * C: `zchunk_write`
 * @param file - The path. A missing file is created.
 * @param offset - The position in the file to write to.
 * @throws {@link CzmqError} `ENOENT`, `EACCES`, `EISDIR`, `ENOSPC`, …
 */
export function write(self: Zchunk, file: string, offset?: number): void {
  const content = readContent(pointer(self))
  const start = offset === undefined ? 0 : integer('offset', offset, 0, MAX_FILE_OFFSET)
  const flags = O_WRONLY | O_CREAT | (offset === undefined ? O_TRUNC : 0)
  withFile('zchunk_write', file, flags, (descriptor) => {
    for (let at = 0; at < content.length;)
      at += writeSync(descriptor, content, at, content.length - at, start + at)
  })
}

/**
 * Reads a whole file, or its first `maxsize` bytes, into a chunk. The caller owns the result.
 *
 * C: `zchunk_slurp`
 * @param filename - The path.
 * @param maxsize - The maximum number of bytes; 0 means no limit.
 * @throws {@link CzmqError} `ENOENT`, `EACCES`, `EISDIR`, …; `EINVAL` for a device or a pipe; `EFBIG` for
 *   more than 2147483647 bytes; `ENOMEM`.
 */
export function slurp(filename: string, maxsize = 0): Zchunk {
  const maxBytes = integer('maxsize', maxsize, 0, MAX_CHUNK_BYTES)
  const content = withFile('zchunk_slurp', filename, O_RDONLY, (descriptor) =>
    readUpTo(descriptor, 0, maxBytes === 0 ? MAX_CHUNK_BYTES + 1 : maxBytes, 'zchunk_slurp'),
  )
  if (content.length <= MAX_CHUNK_BYTES) return newChunk(content)
  throw new CzmqError('EFBIG', `EFBIG: zchunk_slurp '${filename}'`, { syscall: 'zchunk_slurp' })
}
