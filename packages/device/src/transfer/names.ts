import { TransferFailed } from '../target/errors.ts'
import type { Transfer } from './types.ts'

/** Matches a name that needs no quoting on any command line. */
const PLAIN_NAME = /^[\w./][\w@+=:,./-]*$/

/** Throws a `TypeError` unless `name` is a non-empty string without control characters. */
export function checkName(what: string, name: unknown): asserts name is string {
  if (typeof name !== 'string' || name === '')
    throw new TypeError(`The ${what} file is ${name === '' ? 'empty' : typeof name}, not a path`)
  if (/\p{Cc}/u.test(name))
    throw new TypeError(
      `The ${what} file ${JSON.stringify(name)} has a line break or another control character`,
    )
}

/** Returns whether a path on a device is written as a folder, such as `images/` or `flash:`. */
export function isFolderName(path: string): boolean {
  return /[/:]$/.test(path)
}

/** Joins a folder on a device and a file name. */
export function joinRemotePath(folder: string, name: string): string {
  return isFolderName(folder) ? folder + name : `${folder}/${name}`
}

/**
 * Returns the last component of a path on a device, without a prefix such as `flash:`. A backslash counts as
 * a separator only if this machine runs Windows, or if the path begins like a Windows path.
 *
 * @throws TransferFailed if the path names a folder
 */
export function baseNameOf(path: string): string {
  const isWindows = process.platform === 'win32' || /^([a-z]:|\.{0,2})\\/i.test(path)
  const name =
    path
      .replace(/^[a-z][\w-]*:/i, '')
      .split(isWindows ? /[/\\]/ : '/')
      .at(-1) ?? ''
  if (/^\.{0,2}$/.test(name)) throw new TransferFailed(`${JSON.stringify(path)} is a folder. Name one file`)
  return name
}

/**
 * Quotes a name as one command argument that cannot be read as an option or a pattern. The quoting works in
 * sh, zsh, fish and tcsh.
 *
 * @param transfer the driver's settings; if null, the device is assumed to have a shell
 * @throws TransferFailed if the name needs quotes, and the device has no shell
 */
export function quoteFileName(name: string, transfer: Transfer | null): string {
  const path = name.startsWith('-') ? `./${name}` : name
  if (PLAIN_NAME.test(path)) return path
  if ((transfer !== null && !transfer.shell) || /\p{Cc}/u.test(path))
    throw new TransferFailed(
      `${JSON.stringify(name)} cannot be part of a command of this device. Use only letters, digits and _@+=:,./- in the name`,
    )
  return path.replace(/['\\!]|[^'\\!]+/g, (part) => (/^['\\!]$/.test(part) ? `\\${part}` : `'${part}'`))
}
