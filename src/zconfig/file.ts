import { constants, fstatSync, statSync, writeFileSync } from 'node:fs'
import { text } from '../common/arguments.ts'
import { CzmqError, invalidValue } from '../common/errors.ts'
import { readUpTo, withFile } from '../common/files.ts'
import type { Zconfig } from './kind.ts'
import { buildItems, parseTree, readZpl, strSave } from './text.ts'
import { type Origin, pointer, replaceTree, treeOf } from './tree.ts'

const { O_RDONLY, O_WRONLY, O_CREAT, O_TRUNC } = constants
/** Large enough for the maximum number of items, each with a line of the maximum length. */
const MAX_FILE_BYTES = 1 << 25

interface LoadedFile {
  content: Buffer
  origin: Origin
}

function readFile(path: string, syscall: string): LoadedFile {
  return withFile(syscall, path, O_RDONLY, (descriptor) => {
    const status = fstatSync(descriptor, { bigint: true })
    checkFileSize(Number(status.size), path, syscall)
    const content = readUpTo(descriptor, 0, MAX_FILE_BYTES + 1, syscall)
    // The file may have grown meanwhile, and some system files report a size of 0
    checkFileSize(content.length, path, syscall)
    return { origin: { path, stamp: formatStamp(status) }, content }
  })
}

function checkFileSize(size: number, path: string, syscall: string): void {
  if (size > MAX_FILE_BYTES)
    throw new CzmqError('EFBIG', `EFBIG: '${path}' has more than 32 MiB, ${syscall}`, { syscall })
}

function formatStamp(status: { ino: bigint; size: bigint; mtimeNs: bigint }): string {
  return `${status.ino} ${status.size} ${status.mtimeNs}`
}

/**
 * Loads a tree from a file. Lines that begin with `#` become comments of the root; other comments are
 * dropped. The file may have a byte order mark, be UTF-16, or have Windows line endings. The caller owns the
 * result.
 *
 * C: `zconfig_load`
 * @param filename - The path.
 * @throws {@link CzmqError} `ENOENT`, `EACCES`, `EISDIR`, `ENAMETOOLONG`, …; `EINVAL` for a device or a pipe;
 *   `EBADMSG`, with the line number, for invalid ZPL; `EMSGSIZE` for more than 20000 items and comments;
 *   `EFBIG` for more than 32 MiB.
 */
export function load(filename: string): Zconfig {
  const { content, origin } = readFile(text('filename', filename), 'zconfig_load')
  return parseTree(content, 'zconfig_load', origin)
}

/**
 * Writes a tree to a file, replacing its content. C's `zconfig_load` can read the result.
 *
 * C: `zconfig_save`
 * @param filename - The path; `'-'` is stdout.
 * @throws {@link CzmqError} `ENOENT`, `EACCES`, `EISDIR`, `ENOSPC`, …
 */
export function save(self: Zconfig, filename: string): void {
  const saved = strSave(self)
  const path = text('filename', filename)
  if (path === '-') {
    process.stdout.write(saved)
    return
  }
  const stamp = withFile('zconfig_save', path, O_WRONLY | O_CREAT | O_TRUNC, (descriptor) => {
    writeFileSync(descriptor, saved)
    return formatStamp(fstatSync(descriptor, { bigint: true }))
  })
  const tree = treeOf(self)
  if (tree.origin?.path === path) tree.origin = { path, stamp }
}

/**
 * Returns the path that the tree was loaded from, or `null` if it was not loaded from a file.
 *
 * C: `zconfig_filename`
 */
export function filename(self: Zconfig): string | null {
  pointer(self)
  return treeOf(self).origin?.path ?? null
}

/**
 * Whether the tree's file has changed or been removed since it was loaded. Returns false if the tree has no
 * file.
 *
 * C: `zconfig_has_changed`
 */
export function hasChanged(self: Zconfig): boolean {
  pointer(self)
  const { origin } = treeOf(self)
  if (origin === null) return false
  try {
    return formatStamp(statSync(origin.path, { bigint: true })) !== origin.stamp
  } catch {
    return true
  }
}

/**
 * Reloads a tree from its file, and invalidates all its handles except the root. If it throws, the tree is
 * unchanged.
 *
 * C: `zconfig_reload`
 * @throws TypeError `ERR_INVALID_ARG_VALUE` for a tree that was not loaded, and for an item that is not the
 *   root; {@link CzmqError} as {@link load}.
 */
export function reload(self: Zconfig): void {
  pointer(self)
  const tree = treeOf(self)
  if (self.owner !== null) throw invalidValue('self', 'must be the root of its tree')
  if (tree.origin === null) throw invalidValue('self', 'was not loaded from a file')
  const { content, origin } = readFile(tree.origin.path, 'zconfig_reload')
  const source = readZpl(content, 'zconfig_reload')
  replaceTree(self, buildItems(source), source.count, new Map())
  tree.origin = origin
}
