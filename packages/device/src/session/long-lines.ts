// A terminal without a line editor drops what exceeds its limit for a line, and the shell then runs the beginning. But Ctrl-D inside a
// line hands what was typed so far to the shell, which goes on reading until the return. So a long line is typed in pieces.

import type { Dialect } from './shell-prompt.ts'

/** Every terminal and line editor takes a line of this many bytes. The limit of macOS, the BSDs and busybox is 1024. */
export const SHORT_LINE_BYTES = 1000
/** The limit of a terminal on Linux. */
export const TERMINAL_LINE_BYTES = 4095
/** The longest line for a shell. Half of it still fits into one argument of `test`, which is not built into csh. */
export const MAX_LINE_BYTES: number = 256 * 1024

/** At most 800 bytes that the line does not end with. */
const PIECE = /[^\r]{200}(?=[^\r])/gu

/**
 * How a long line reaches a shell: typed at its prompt, or typed to its command `read`. Two line editors cannot be turned off: that of
 * busybox has a limit of its own, and that of fish takes minutes for a long line. `read` uses neither.
 */
export type Delivery = 'prompt' | 'read'

/** What is tried, in this order. */
export const DELIVERIES: Readonly<Record<Dialect, readonly Delivery[]>> = {
  posix: ['prompt', 'read'],
  zsh: ['prompt'],
  csh: ['prompt'],
  fish: ['read'],
}

/** A line that would not arrive whole. It has not been typed, so the session can go on. */
export class LineTooLong extends Error {
  /** How many lines of the command were sent before it. */
  linesSent = 0

  /** @param problem what follows "The line has N bytes" */
  constructor(bytes: number, problem: string) {
    super(`The line has ${bytes} bytes, ${problem}`)
  }
}

/** The number of bytes in the longest line of a text. */
export function longestLineOf(text: string): number {
  return text.split(/[\r\n]/).reduce((most, line) => Math.max(most, Buffer.byteLength(line)), 0)
}

/** What may continue a command in the next line, once plain quotes are removed. */
const CONTINUING =
  /['"(){}#]|<<|[|&] *$|(^|[;&|!])\s{0,200}(if|for|while|until|case|select|switch|begin|function|and|or|not|time)(?![^\s;])/

/** Is this line surely a whole command? Only such a line can be read and run by itself. */
export function isWholeCommand(line: string): boolean {
  return !/[\\`]|\$[({]/.test(line) && !CONTINUING.test(line.replace(/'[^']*'|"[^"]*"/g, 'x'))
}

/** The text with Ctrl-D between the pieces of its lines. */
export function inPieces(text: string): string {
  return text.replace(PIECE, '$&\x04')
}

/** A command of this length that does nothing, and fails if any part of it is lost. */
export function probeOf(bytes: number): string {
  const word = 'x'.repeat(Math.ceil((bytes - ' test !  != '.length) / 2))
  return ` test ! ${word} != ${word}`
}
