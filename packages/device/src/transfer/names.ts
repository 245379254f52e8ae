import { TransferFailed } from '../target/errors.ts'
import type { Transfer } from './types.ts'

/** A name that means itself on every command line. */
const PLAIN = /^[\w./][\w@+=:,./-]*$/

/** @throws TypeError if it is not the name of a file */
export function checkName(what: string, name: unknown): asserts name is string {
  if (typeof name !== 'string' || name === '')
    throw new TypeError(`The ${what} file is ${name === '' ? 'empty' : typeof name}, not a path`)
  if (/\p{Cc}/u.test(name))
    throw new TypeError(
      `The ${what} file ${JSON.stringify(name)} has a line break or another control character`,
    )
}

/** Whether a path on a device is written as a folder: `images/`, `flash:`. */
export function isFolderName(path: string): boolean {
  return /[/:]$/.test(path)
}

/** The path of a file in a folder of a device. */
export function inFolder(folder: string, name: string): string {
  return isFolderName(folder) ? folder + name : `${folder}/${name}`
}

/**
 * The name of a device's file without its folder or file system.
 *
 * @throws TransferFailed if there is none
 */
export function baseNameOf(path: string): string {
  const name =
    path
      .replace(/^[\w-]+:/, '')
      .split(/[/\\]/)
      .at(-1) ?? ''
  if (/^\.{0,2}$/.test(name)) throw new TransferFailed(`${JSON.stringify(path)} is a folder. Name one file`)
  return name
}

/**
 * A name as one word of a command, which is neither an option nor a pattern. The quotes mean the same to sh, zsh, fish and tcsh.
 *
 * @param transfer that of the driver; without one, a name that needs quotes is taken to be for a shell
 * @throws TransferFailed if it needs quotes, and the device has no shell
 */
export function argumentOf(name: string, transfer: Transfer | null): string {
  const path = name.startsWith('-') ? `./${name}` : name
  if (PLAIN.test(path)) return path
  if ((transfer !== null && !transfer.shell) || /\p{Cc}/u.test(path))
    throw new TransferFailed(
      `${JSON.stringify(name)} cannot be part of a command of this device. Use only letters, digits and _@+=:,./- in the name`,
    )
  return path.replace(/['\\!]|[^'\\!]+/g, (part) => (/^['\\!]$/.test(part) ? `\\${part}` : `'${part}'`))
}
