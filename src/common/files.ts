import { closeSync, constants, existsSync, fstatSync, openSync, readSync } from 'node:fs'
import { text } from './arguments.ts'
import { CzmqError, type ErrorCode, errnoOf } from './errors.ts'

/**
 * File access for namespaces whose C functions take a path or a `FILE *`. Unlike C, it reports why an
 * operation failed.
 */

/** Prevents blocking on a pipe or terminal. Windows lacks this flag. */
const { O_NONBLOCK = 0 } = constants
const READ_CHUNK_BYTES = 1 << 16

/**
 * Opens a file, passes its descriptor to `use`, and closes it.
 *
 * @param syscall - The C function to name in errors.
 * @param flags - The flags for `open(2)`.
 * @throws {@link CzmqError} With the system's errno name.
 */
export function withFile<Result>(
  syscall: string,
  file: unknown,
  flags: number,
  use: (descriptor: number) => Result,
): Result {
  const path = text('file', file)
  try {
    const descriptor = openSync(path, flags | O_NONBLOCK, 0o666)
    try {
      return use(descriptor)
    } finally {
      closeSync(descriptor)
    }
  } catch (error) {
    throw fileFailure(error as NodeJS.ErrnoException, syscall, path)
  }
}

/** Like `existsSync`, but returns false instead of throwing if Node's permission model denies the path. */
export function isVisiblePath(path: string): boolean {
  try {
    return existsSync(path)
  } catch {
    return false
  }
}

/** Converts a system error to a `CzmqError`. Returns other errors unchanged. */
export function fileFailure(cause: NodeJS.ErrnoException, syscall: string, path: string): unknown {
  const code = cause.code === 'ERR_FS_FILE_TOO_LARGE' ? 'EFBIG' : cause.code
  if (cause instanceof CzmqError || code === undefined || code.startsWith('ERR_')) return cause
  const number = errnoOf(cause)
  return new CzmqError(code as ErrorCode, `${code}: ${syscall} '${path}'`, { syscall, cause, ...number })
}

/**
 * Reads up to `max` bytes, starting at `position`.
 *
 * @throws {@link CzmqError} `EINVAL` for a device or a pipe, which may never end; `EISDIR`.
 */
export function readUpTo(descriptor: number, position: number, max: number, syscall: string): Buffer {
  const kind = fstatSync(descriptor)
  if (!kind.isFile() && !kind.isDirectory())
    throw new CzmqError('EINVAL', `EINVAL: cannot read a device or a pipe, ${syscall}`, { syscall })
  const pieces: Buffer[] = []
  for (let total = 0; total < max;) {
    const piece = Buffer.allocUnsafe(Math.min(READ_CHUNK_BYTES, max - total))
    const size = readSync(descriptor, piece, 0, piece.length, position + total)
    if (size === 0) break
    pieces.push(piece.subarray(0, size))
    total += size
  }
  return Buffer.concat(pieces)
}
