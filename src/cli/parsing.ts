import { InvalidArgumentError } from 'commander'
import { parseDuration } from '../common/text.ts'

/** Texts of the command line, as values. What is wrong is an error of usage. */

/** The longest that a timer takes. */
export const LONGEST: number = 2 ** 31 - 1
const ESCAPES: Record<string, string> = { t: '\t', n: '\n', r: '\r', '0': '\0', '\\': '\\' }

/** `'500ms'`, `'2s'`, `'1.5m'`; a number alone is milliseconds. */
export function duration(text: string): number {
  const milliseconds = parseDuration(text)
  if (milliseconds === null) throw new InvalidArgumentError('Use a time such as 500ms, 2s or 1m.')
  if (milliseconds > LONGEST) throw new InvalidArgumentError('Use a time of at most 596h.')
  return milliseconds
}

/** A whole number, 0 or more. */
export function count(text: string): number {
  const value = Number(text)
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value))
    throw new InvalidArgumentError('Use a whole number.')
  return value
}

/** A whole number, 1 or more. */
export function positive(text: string): number {
  const value = count(text)
  if (value === 0) throw new InvalidArgumentError('Use 1 or more.')
  return value
}

/** A number above 0. */
export function rate(text: string): number {
  const value = Number(text)
  if (!(value > 0 && value < Number.POSITIVE_INFINITY))
    throw new InvalidArgumentError('Use a number above 0.')
  return value
}

/** A UDP port. */
export function port(text: string): number {
  const value = count(text)
  if (value < 1 || value > 65_535) throw new InvalidArgumentError('Use a port from 1 to 65535.')
  return value
}

/** Text in which `\t`, `\n`, `\r`, `\0`, `\\` and `\x1f` mean a character. */
export function escaped(text: string): string {
  const plain = text.replace(/\\(?:x([0-9a-f]{2})|(.))/gi, (whole, hex?: string, letter = '') =>
    hex === undefined ? (ESCAPES[letter] ?? whole) : String.fromCharCode(Number.parseInt(hex, 16)),
  )
  if (plain === '') throw new InvalidArgumentError('Use at least one character.')
  return plain
}

/** For options that can be given several times. */
export function several(text: string, before: readonly string[] | undefined): string[] {
  return [...(before ?? []), text]
}

/** {@link several}, of endpoints. */
export function endpoints(text: string, before: readonly string[] | undefined): string[] {
  return several(endpoint(text), before)
}

/** An endpoint that other processes can reach. */
export function endpoint(text: string): string {
  if (!/^[a-z]+:\/\/./.test(text))
    throw new InvalidArgumentError('Use an endpoint such as tcp://127.0.0.1:5555.')
  if (text.startsWith('inproc:'))
    throw new InvalidArgumentError('inproc connects only sockets of one process. Use ipc or tcp.')
  return text
}

/** An endpoint in the notation of CZMQ: `@` before those to bind, `>` before those to connect. */
export function markedEndpoint(text: string, before: readonly string[] | undefined): string[] {
  endpoint(text.replace(/^[@>]/, ''))
  return several(text, before)
}
